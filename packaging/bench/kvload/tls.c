// Implements TLS on non-blocking sockets with OpenSSL. Like a real client, kvload verifies the server's certificate.
#include <errno.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "load.h"

static SSL_CTX *context;

void tls_prepare(void) {
    signal(SIGPIPE, SIG_IGN); // OpenSSL writes without MSG_NOSIGNAL
    context = SSL_CTX_new(TLS_client_method());
    if (!context || !SSL_CTX_load_verify_locations(context, settings.ca_file, NULL)) {
        fprintf(stderr, "kv-load: cannot load a CA certificate from %s\n", settings.ca_file);
        exit(2);
    }
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER, NULL);
    X509_VERIFY_PARAM_set1_ip_asc(SSL_CTX_get0_param(context), "127.0.0.1");
    // Use the cipher suite that Go selects on CPUs with AES instructions, so that both systems do the same work.
    SSL_CTX_set_ciphersuites(context, "TLS_AES_128_GCM_SHA256");
    SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    SSL_CTX_set_read_ahead(context, 1); // one system call per response, as without TLS
    if (settings.target == TARGET_ETCD_GRPC) {
        SSL_CTX_set_alpn_protos(context, (const unsigned char *)"\2h2", 3);
    }
}

void tls_begin(struct connection *connection) {
    connection->tls = SSL_new(context);
    SSL_set_fd(connection->tls, connection->socket);
}

void tls_end(struct connection *connection) {
    SSL_free(connection->tls);
    connection->tls = NULL;
}

// Converts the result of an OpenSSL call to a system call's return value and errno.
static ssize_t outcome(SSL *tls, int result) {
    if (result > 0) {
        return result;
    }
    int error = SSL_get_error(tls, result);
    if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE) {
        errno = EAGAIN;
        return -1;
    }
    const char *reason = ERR_reason_error_string(ERR_peek_error());
    if (reason) {
        note_error(reason, strlen(reason));
    }
    ERR_clear_error();
    errno = error == SSL_ERROR_SSL ? EPROTO : ECONNRESET;
    return -1;
}

bool tls_shake_hands(struct connection *connection) {
    return outcome(connection->tls, SSL_connect(connection->tls)) > 0;
}

ssize_t tls_send(struct connection *connection, const void *bytes, size_t length) {
    return outcome(connection->tls, SSL_write(connection->tls, bytes, (int)length));
}

ssize_t tls_receive(struct connection *connection, void *bytes, size_t length) {
    return outcome(connection->tls, SSL_read(connection->tls, bytes, (int)length));
}

bool tls_has_more(const struct connection *connection) {
    return connection->tls && SSL_has_pending(connection->tls);
}
