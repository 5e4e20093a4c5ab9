// The HTTP/1.1 client. Each client has its own connection, so at most one response is pending.
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "load.h"

enum { REQUEST_BYTES = 1024 };

// A request is built by writing the key into a template and appending the value.
struct template {
    char bytes[REQUEST_BYTES];
    size_t length;
    size_t key_offset;
};
static struct template templates[KIND_COUNT];
static char common_headers[REQUEST_BYTES / 4]; // sent with every request

static void prepare_template(struct template *template, bool is_put) {
    int length = snprintf(template->bytes, REQUEST_BYTES, "%s %s", is_put ? "PUT" : "GET", settings.path_prefix);
    template->key_offset = (size_t)length;
    length += snprintf(template->bytes + length, (size_t)(REQUEST_BYTES - length), "........%s HTTP/1.1\r\n%s",
                       is_put ? "" : settings.get_query, common_headers);
    if (is_put) {
        length += snprintf(template->bytes + length, (size_t)(REQUEST_BYTES - length),
                           "Content-Type: application/octet-stream\r\nContent-Length: %d\r\n", settings.value_bytes);
    }
    length += snprintf(template->bytes + length, (size_t)(REQUEST_BYTES - length), "\r\n");
    template->length = (size_t)length;
}

void http_prepare(void) {
    int length = snprintf(common_headers, sizeof common_headers, "Host: %s\r\n", settings.host);
    if (settings.token[0]) {
        snprintf(common_headers + length, sizeof common_headers - (size_t)length, "Authorization: Bearer %s\r\n",
                 settings.token);
    }
    for (int kind = 0; kind < KIND_COUNT; kind++) {
        prepare_template(&templates[kind], kind == KIND_PUT);
    }
}

static void send_batch(struct client *client) {
    struct buffer *out = &client->connection->out;
    char body[MATERIAL_BYTES];
    size_t body_length = batch_body(client, body);
    char head[REQUEST_BYTES];
    int length = snprintf(head, sizeof head,
                          "POST /batch%s HTTP/1.1\r\n%sContent-Type: application/json\r\nContent-Length: %zu\r\n\r\n",
                          client->is_put ? "" : "/get", common_headers, body_length);
    buffer_put(out, head, (size_t)length);
    buffer_put(out, body, body_length);
}

void http_send(struct client *client) {
    if (sends_batches()) {
        send_batch(client);
        return;
    }
    struct buffer *out = &client->connection->out;
    const struct template *template = &templates[client->is_put ? KIND_PUT : KIND_GET];
    size_t start = out->length;
    buffer_put(out, template->bytes, template->length);
    char key[KEY_BYTES];
    key_text(client->key, key);
    memcpy(out->bytes + start + template->key_offset, key, KEY_BYTES);
    if (client->is_put) {
        buffer_put(out, value_material(&client->seed), (size_t)settings.value_bytes);
    }
}

// Returns the end of the chunked body that starts at offset, or 0 if the body is incomplete. Stores its length in body_length.
static size_t chunked_end(const struct buffer *in, size_t offset, size_t *body_length) {
    *body_length = 0;
    for (;;) {
        char *line_end = memmem(in->bytes + offset, in->length - offset, "\r\n", 2);
        if (!line_end) {
            return 0;
        }
        size_t chunk = strtoul(in->bytes + offset, NULL, 16);
        offset = (size_t)(line_end + 2 - in->bytes) + chunk + 2;
        if (offset > in->length) {
            return 0;
        }
        *body_length += chunk;
        if (chunk == 0) {
            return offset;
        }
    }
}

bool http_receive(struct connection *connection) {
    struct buffer *in = &connection->in;
    char *blank_line = memmem(in->bytes, in->length, "\r\n\r\n", 4);
    if (!blank_line) {
        return true;
    }
    size_t head_length = (size_t)(blank_line + 4 - in->bytes);
    if (head_length < strlen("HTTP/1.1 200 \r\n\r\n")) {
        return false;
    }
    int status = atoi(in->bytes + strlen("HTTP/1.1 "));
    size_t body_length = 0;
    bool chunked = false;
    bool closes = false;
    for (char *line = in->bytes; line < blank_line; line = (char *)memchr(line, '\n', head_length) + 1) {
        if (!strncasecmp(line, "content-length:", 15)) {
            body_length = strtoul(line + 15, NULL, 10);
        } else if (!strncasecmp(line, "transfer-encoding:", 18)) {
            chunked = true;
        } else if (!strncasecmp(line, "connection: close", 17)) {
            closes = true;
        }
    }
    size_t end = chunked ? chunked_end(in, head_length, &body_length) : head_length + body_length;
    if (end == 0 || end > in->length) {
        return true;
    }
    struct client *client = connection->clients;
    bool ok = (status >= 200 && status < 300) || (status == 404 && !client->is_put && !sends_batches());
    if (!ok) {
        size_t skipped = body_length ? head_length : 0; // The body names the error code.
        note_error(in->bytes + skipped, end - skipped);
    }
    bool found = status != 404 && body_length >= (size_t)settings.value_bytes * (sends_batches() ? settings.batch_keys : 1);
    memmove(in->bytes, in->bytes + end, in->length - end);
    in->length -= end;
    if (!client->waiting) {
        return false;
    }
    connection->leaving |= closes;
    client_finish(client, ok, found);
    return true;
}
