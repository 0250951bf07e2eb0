// What Torc uses of OpenSSL 3.0, without its macros. Only the module TorcCrypto imports this.
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { torc_key_bytes = 32, torc_tag_bytes = 16, torc_key_name_bytes = 8, torc_shared_keys_max = 2 };

/// Why something failed, in words for a user.
typedef struct { char text[768]; } torc_problem;

/// Why the last call that returned false or NULL without a `torc_problem` failed. Empties OpenSSL's queue of errors.
const char *torc_take_reason(void);

void torc_sha256(const void *bytes, size_t count, uint8_t *digest);
bool torc_md5(const void *bytes, size_t count, uint8_t *digest);
bool torc_hmac(const void *key, size_t key_count, const void *bytes, size_t count, uint8_t *digest);
bool torc_hkdf(const void *secret, size_t secret_count, const void *salt, size_t salt_count, const char *purpose,
               uint8_t *key, size_t key_count);
bool torc_scrypt(const void *password, size_t password_count, const void *salt, size_t salt_count, uint64_t n, uint64_t r,
                 uint64_t p, uint64_t memory_max, uint8_t *key, size_t key_count);
bool torc_equal(const void *one, const void *other, size_t count);
/// ChaCha20-Poly1305. Sealing writes `tag`; opening reads it. `to` takes `count` bytes.
bool torc_aead(bool seals, const uint8_t *key, uint64_t nonce, const uint8_t *header, int header_count, const uint8_t *from,
               int count, uint8_t *to, uint8_t *tag);

enum { torc_pem_bytes_max = 4096 };

/// Makes a P-256 key and its certificate, and writes both in PEM to buffers of `torc_pem_bytes_max` bytes.
/// `authority` is the issuer's certificate followed by its key; NULL makes an authority. `hosts` is as "DNS:a,IP:10.0.0.1".
bool torc_issue_certificate(const char *name, const char *hosts, int days, const char *authority, char *certificate, char *key);
/// Both are in PEM. False also if one cannot be read.
bool torc_is_key_of_certificate(const char *key, const char *certificate);

typedef struct torc_tls_context torc_tls_context;

/// Each path may be NULL, except a server's certificate and key. A client without `authority` trusts what the system trusts;
/// a server with it demands a certificate from each client.
torc_tls_context *torc_tls_context_new(bool is_server, const char *certificate, const char *key, const char *authority,
                                       torc_problem *problem);
/// TLS 1.3 without certificates. `keys` holds `count` times a name and then its key; a client offers the first.
torc_tls_context *torc_tls_context_new_shared(bool is_server, const uint8_t *keys, int count);
/// The earliest expiry in its own chain, in seconds since 1970; 0 without a certificate.
int64_t torc_tls_context_expiry(const torc_tls_context *context);
/// The subject of the intermediate certificate that expires then; empty if the leaf is the first to expire.
const char *torc_tls_context_expiring_issuer(const torc_tls_context *context);
void torc_tls_context_free(torc_tls_context *context);

/// One side of a connection. It does no I/O: the caller lends `input` and takes `output`.
typedef struct {
    const uint8_t *input;
    size_t input_count;
    uint8_t *output;
    size_t output_count, output_capacity;
    /// Which of the context's shared keys is in use; -1: none.
    int shared_key;
    /// Whether the two sides were found to have no shared key in common.
    bool lacks_key;
    /// How many more records may pass before the keys are updated.
    int64_t records_left;
    struct ssl_st *ssl;
    const torc_tls_context *context;
    char *host;
    /// Set once the session has failed.
    torc_problem *problem;
} torc_tls;

typedef enum __attribute__((enum_extensibility(closed))) {
    torc_tls_done, torc_tls_needs_input, torc_tls_ended, torc_tls_failed
} torc_tls_result;

/// `host`: the name or address that the server's certificate must have. The context must outlive the session.
torc_tls *torc_tls_new(const torc_tls_context *context, const char *host);
torc_tls_result torc_tls_handshake(torc_tls *tls);
/// Decrypts all input. `capacity` must exceed it by a record, 16 KiB. `count` is valid whatever the result.
torc_tls_result torc_tls_read(torc_tls *tls, uint8_t *plain, size_t capacity, size_t *count);
bool torc_tls_write(torc_tls *tls, const void *plain, size_t count);
/// Writes `torc_key_bytes` bytes that only the two ends of this connection know (RFC 9266).
bool torc_tls_channel_binding(torc_tls *tls, uint8_t *binding);
void torc_tls_end(torc_tls *tls);
void torc_tls_clear_output(torc_tls *tls);
void torc_tls_free(torc_tls *tls);
