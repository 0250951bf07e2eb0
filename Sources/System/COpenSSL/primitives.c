// OpenSSL 3 deprecates SHA256_Init in favour of EVP, which allocates and can fail.
#define OPENSSL_API_COMPAT 10101
#include "internal.h"

void torc_sha256(const void *bytes, size_t count, uint8_t *digest) {
    SHA256_CTX context;
    SHA256_Init(&context);
    SHA256_Update(&context, bytes, count);
    SHA256_Final(digest, &context);
    OPENSSL_cleanse(&context, sizeof context);
}

bool torc_md5(const void *bytes, size_t count, uint8_t *digest) {
    return EVP_Q_digest(NULL, "MD5", NULL, count ? bytes : "", count, digest, NULL);
}

bool torc_hmac(const void *key, size_t key_count, const void *bytes, size_t count, uint8_t *digest) {
    return EVP_Q_mac(NULL, "HMAC", NULL, "SHA256", NULL, key_count ? key : "", key_count, bytes, count, digest, 32, NULL);
}

bool torc_hkdf(const void *secret, size_t secret_count, const void *salt, size_t salt_count, const char *purpose,
               uint8_t *key, size_t key_count) {
    OSSL_PARAM parameters[] = {
        OSSL_PARAM_utf8_string("digest", "SHA256", 6),
        OSSL_PARAM_octet_string("key", (void *)secret, secret_count),
        OSSL_PARAM_octet_string("salt", (void *)salt, salt_count),
        OSSL_PARAM_octet_string("info", (void *)purpose, strlen(purpose)),
        OSSL_PARAM_END,
    };
    EVP_KDF *kdf = EVP_KDF_fetch(NULL, "HKDF", NULL);
    EVP_KDF_CTX *context = kdf ? EVP_KDF_CTX_new(kdf) : NULL;
    bool ok = context && EVP_KDF_derive(context, key, key_count, parameters) == 1;
    EVP_KDF_CTX_free(context);
    EVP_KDF_free(kdf);
    return ok;
}

bool torc_scrypt(const void *password, size_t password_count, const void *salt, size_t salt_count, uint64_t n, uint64_t r,
                 uint64_t p, uint64_t memory_max, uint8_t *key, size_t key_count) {
    bool ok = EVP_PBE_scrypt(password, password_count, salt, salt_count, n, r, p, memory_max, key, key_count) == 1;
    if (!ok) ERR_clear_error();
    return ok;
}

bool torc_equal(const void *one, const void *other, size_t count) {
    return CRYPTO_memcmp(one, other, count) == 0;
}

bool torc_aead(bool seals, const uint8_t *key, uint64_t nonce, const uint8_t *header, int header_count, const uint8_t *from,
               int count, uint8_t *to, uint8_t *tag) {
    uint8_t iv[12] = {0}, nothing[1];
    for (int index = 0; index < 8; index++) iv[4 + index] = (uint8_t)(nonce >> 8 * index);
    int written;
    EVP_CIPHER_CTX *context = EVP_CIPHER_CTX_new();
    bool ok = context && EVP_CipherInit_ex(context, EVP_chacha20_poly1305(), NULL, key, iv, seals) == 1
        && (seals || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_SET_TAG, torc_tag_bytes, tag) == 1)
        && (header_count == 0 || EVP_CipherUpdate(context, NULL, &written, header, header_count) == 1)
        && (count == 0 || EVP_CipherUpdate(context, to, &written, from, count) == 1)
        && EVP_CipherFinal_ex(context, nothing, &written) == 1
        && (!seals || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_GET_TAG, torc_tag_bytes, tag) == 1);
    EVP_CIPHER_CTX_free(context);
    if (!ok && !seals) ERR_clear_error();
    return ok;
}
