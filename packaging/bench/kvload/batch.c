// Builds the body of an atomic request with several puts or gets, in each target's format. The puts have distinct keys,
// because etcd rejects a transaction that puts the same key twice.
#include <string.h>

#include "load.h"

static char *text(char *target, const char *words) {
    size_t length = strlen(words);
    memcpy(target, words, length);
    return target + length;
}

static char *number(char *target, uint32_t value) { // a protobuf varint
    while (value > 127) {
        *target++ = (char)(value | 128);
        value >>= 7;
    }
    *target++ = (char)value;
    return target;
}

static uint32_t number_length(uint32_t value) {
    uint32_t length = 1;
    for (; value > 127; value >>= 7) {
        length++;
    }
    return length;
}

static char *json_put(char *target, const char *key, const char *value) {
    target = text(target, "{\"op\":\"put\",\"key\":\"");
    memcpy(target, key, KEY_BYTES);
    target = text(target + KEY_BYTES, "\",\"value\":\"");
    memcpy(target, value, (size_t)settings.value_bytes);
    return text(target + settings.value_bytes, "\"}");
}

// Encodes a PutRequest inside RequestOp.request_put (field 2) inside TxnRequest.success (field 2).
static char *grpc_put(char *target, const char *key, const char *value) {
    uint32_t value_bytes = (uint32_t)settings.value_bytes;
    uint32_t put = 2 + KEY_BYTES + 1 + number_length(value_bytes) + value_bytes;
    uint32_t operation = 1 + number_length(put) + put;
    *target++ = 0x12;
    target = number(target, operation);
    *target++ = 0x12;
    target = number(target, put);
    *target++ = 0x0a;
    *target++ = KEY_BYTES;
    memcpy(target, key, KEY_BYTES);
    target += KEY_BYTES;
    *target++ = 0x12;
    target = number(target, value_bytes);
    memcpy(target, value, value_bytes);
    return target + value_bytes;
}

static char *json_get(char *target, const char *key) {
    *target++ = '"';
    memcpy(target, key, KEY_BYTES);
    return text(target + KEY_BYTES, "\"");
}

// Encodes a RangeRequest inside RequestOp.request_range (field 1) inside TxnRequest.success (field 2).
static char *grpc_get(char *target, const char *key) {
    const char head[] = {0x12, 4 + KEY_BYTES, 0x0a, 2 + KEY_BYTES, 0x0a, KEY_BYTES};
    memcpy(target, head, sizeof head);
    memcpy(target + sizeof head, key, KEY_BYTES);
    return target + sizeof head + KEY_BYTES;
}

size_t batch_body(struct client *client, char *target) {
    char *end = text(target, settings.target != TARGET_HTTP ? "" : client->is_put ? "{\"operations\":[" : "{\"keys\":[");
    for (uint32_t i = 0; i < settings.batch_keys; i++) {
        char key[KEY_BYTES];
        key_text((uint32_t)((client->is_put ? client->key + i * settings.batch_stride : next_random(&client->seed)) % settings.keys), key);
        const char *value = value_material(&client->seed);
        if (settings.target == TARGET_ETCD_GRPC) {
            end = client->is_put ? grpc_put(end, key, value) : grpc_get(end, key);
            continue;
        }
        if (i > 0) {
            *end++ = ',';
        }
        end = client->is_put ? json_put(end, key, value) : json_get(end, key);
    }
    if (settings.target != TARGET_ETCD_GRPC) {
        end = text(end, "]}");
    }
    return (size_t)(end - target);
}
