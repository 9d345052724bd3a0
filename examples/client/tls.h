/* TLS for a driver, with OpenSSL: bytes in, bytes out, so it fits any event loop. Certificates are those that the system trusts, or SSL_CERT_FILE. */
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <quorate.h>
#include <stdio.h>

/* A session that accepts only that host, or NULL. SSL_free ends it. */
static SSL *tls_open(const char *host) {
    static SSL_CTX *context;
    if (context == NULL && (context = SSL_CTX_new(TLS_client_method())) != NULL) {
        SSL_CTX_set_default_verify_paths(context);
        SSL_CTX_set_verify(context, SSL_VERIFY_PEER, NULL);
    }
    SSL *tls = SSL_new(context);
    if (tls == NULL || !(X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(tls), host) || (SSL_set1_host(tls, host) && SSL_set_tlsext_host_name(tls, host)))) {
        SSL_free(tls);
        return NULL;
    }
    SSL_set_bio(tls, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    SSL_connect(tls);
    return tls;
}

/* Takes what a socket gave, and tells the client what comes of it. Says whether the connection goes on. */
static bool tls_received(SSL *tls, quorate_client *client, uint64_t link, const uint8_t *data, int length, uint64_t now) {
    uint8_t plain[16384];
    int result = 1;
    ERR_clear_error();
    BIO_write(SSL_get_rbio(tls), data, length);
    if (!SSL_is_init_finished(tls) && (result = SSL_connect(tls)) == 1) {
        quorate_client_connected(client, link, now);
    }
    while (result > 0 && (result = SSL_read(tls, plain, sizeof plain)) > 0) {
        quorate_client_received(client, link, plain, (size_t)result, now);
    }
    return SSL_get_error(tls, result) == SSL_ERROR_WANT_READ;
}

/* Returns why tls_received has just returned false, or NULL for an orderly close. The text is valid until the next call. */
static const char *tls_error(const SSL *tls) {
    static char text[256];
    if (SSL_get_verify_result(tls) == X509_V_OK) {
        return ERR_reason_error_string(ERR_peek_last_error());
    }
    snprintf(text, sizeof text, "certificate refused: %s", X509_verify_cert_error_string(SSL_get_verify_result(tls)));
    return text;
}
