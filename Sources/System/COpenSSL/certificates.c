#include <openssl/err.h>
#include <openssl/pem.h>

#include "internal.h"

static bool extend(X509 *certificate, X509 *issuer, int kind, const char *value) {
    X509V3_CTX context;
    X509V3_set_ctx(&context, issuer, certificate, NULL, NULL, 0);
    X509_EXTENSION *extension = X509V3_EXT_conf_nid(NULL, &context, kind, value);
    bool is_added = extension && X509_add_ext(certificate, extension, -1);
    X509_EXTENSION_free(extension);
    return is_added;
}

/// It is valid from a day ago, for machines whose clocks are behind.
static bool describe(X509 *certificate, X509 *issuer, EVP_PKEY *key, const char *name, int days) {
    BIGNUM *serial = BN_new();
    bool is_done = serial && BN_rand(serial, 127, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) &&
                   BN_to_ASN1_INTEGER(serial, X509_get_serialNumber(certificate)) && X509_set_version(certificate, X509_VERSION_3) &&
                   X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate), "CN", MBSTRING_UTF8, (const uint8_t *)name, -1, -1, 0) &&
                   X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) &&
                   X509_time_adj_ex(X509_getm_notBefore(certificate), -1, 0, NULL) &&
                   X509_time_adj_ex(X509_getm_notAfter(certificate), days, 0, NULL) && X509_set_pubkey(certificate, key) &&
                   extend(certificate, issuer, NID_subject_key_identifier, "hash");
    BN_free(serial);
    return is_done;
}

static bool give_role(X509 *certificate, X509 *issuer, const char *hosts) {
    if (certificate == issuer) {
        return extend(certificate, issuer, NID_basic_constraints, "critical,CA:TRUE,pathlen:0") &&
               extend(certificate, issuer, NID_key_usage, "critical,keyCertSign,cRLSign");
    }
    return extend(certificate, issuer, NID_basic_constraints, "critical,CA:FALSE") &&
           extend(certificate, issuer, NID_key_usage, "critical,digitalSignature") &&
           extend(certificate, issuer, NID_ext_key_usage, "serverAuth") &&
           extend(certificate, issuer, NID_authority_key_identifier, "keyid") && extend(certificate, issuer, NID_subject_alt_name, hosts);
}

/// Frees the BIO.
static bool take_text(BIO *bio, bool is_written, char *text) {
    int count = is_written && BIO_pending(bio) < torc_pem_bytes_max ? BIO_read(bio, text, torc_pem_bytes_max - 1) : 0;
    text[count > 0 ? count : 0] = 0;
    BIO_free(bio);
    return count > 0;
}

static bool write_pair(X509 *certificate, EVP_PKEY *key, char *certificate_text, char *key_text) {
    BIO *bio = BIO_new(BIO_s_mem());
    if (!take_text(bio, bio && PEM_write_bio_X509(bio, certificate), certificate_text)) return false;
    bio = BIO_new(BIO_s_secmem());
    return take_text(bio, bio && PEM_write_bio_PrivateKey(bio, key, NULL, NULL, 0, NULL, NULL), key_text);
}

bool torc_issue_certificate(const char *name, const char *hosts, int days, const char *authority, char *certificate_text, char *key_text) {
    EVP_PKEY *key = EVP_EC_gen("P-256"), *issuer_key = NULL;
    X509 *certificate = X509_new(), *issuer = NULL;
    if (authority) {
        BIO *bio = BIO_new_mem_buf(authority, -1);
        if (bio && (issuer = PEM_read_bio_X509(bio, NULL, NULL, NULL))) issuer_key = PEM_read_bio_PrivateKey(bio, NULL, NULL, NULL);
        BIO_free(bio);
    }
    X509 *signer = authority ? issuer : certificate;
    EVP_PKEY *signing_key = authority ? issuer_key : key;
    bool is_done = key && certificate && signing_key && describe(certificate, signer, key, name, days) &&
                   give_role(certificate, signer, hosts) && X509_sign(certificate, signing_key, EVP_sha256()) > 0 &&
                   write_pair(certificate, key, certificate_text, key_text);
    X509_free(certificate);
    X509_free(issuer);
    EVP_PKEY_free(key);
    EVP_PKEY_free(issuer_key);
    return is_done;
}

bool torc_is_key_of_certificate(const char *key_text, const char *certificate_text) {
    BIO *key_bio = BIO_new_mem_buf(key_text, -1), *certificate_bio = BIO_new_mem_buf(certificate_text, -1);
    // The empty passphrase keeps OpenSSL from prompting for one.
    EVP_PKEY *key = key_bio ? PEM_read_bio_PrivateKey(key_bio, NULL, NULL, "") : NULL;
    X509 *certificate = certificate_bio ? PEM_read_bio_X509(certificate_bio, NULL, NULL, NULL) : NULL;
    bool is_match = key && certificate && X509_check_private_key(certificate, key) == 1;
    X509_free(certificate);
    EVP_PKEY_free(key);
    BIO_free(certificate_bio);
    BIO_free(key_bio);
    ERR_clear_error();
    return is_match;
}
