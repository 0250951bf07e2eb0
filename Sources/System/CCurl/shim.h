// Swift cannot call libcurl's variadic functions.
#include <curl/curl.h>

static inline CURLcode torc_curl_set_text(CURL *curl, CURLoption option, const char *text) {
    return curl_easy_setopt(curl, option, text);
}

static inline CURLcode torc_curl_set_number(CURL *curl, CURLoption option, long number) {
    return curl_easy_setopt(curl, option, number);
}

static inline CURLcode torc_curl_set_pointer(CURL *curl, CURLoption option, const void *pointer) {
    return curl_easy_setopt(curl, option, pointer);
}

static inline CURLcode torc_curl_set_writer(CURL *curl, curl_write_callback writer) {
    return curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, writer);
}

static inline long torc_curl_status(CURL *curl) {
    long status = 0;
    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    return status;
}
