#include "cdecimal.h"

#include <ctype.h>
#include <errno.h>
#include <float.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static int parse(const char *text, long double *number) {
    char *end;
    errno = 0;
    *number = strtold(text, &end);
    /* Too small for a number is 0, as for everybody. */
    return end != text && *end == 0 && !(errno == ERANGE && isinf(*number)) && isfinite(*number);
}

static int format(long double number, char output[TORC_DECIMAL_BYTES_MAX]) {
    if (!isfinite(number)) return TORC_DECIMAL_NOT_FINITE;
    int length = snprintf(output, TORC_DECIMAL_BYTES_MAX, "%.17Lf", number);
    if (length <= 0 || length >= TORC_DECIMAL_BYTES_MAX) return TORC_DECIMAL_NOT_FINITE;
    while (output[length - 1] == '0') length--;
    if (output[length - 1] == '.') length--;
    if (length == 2 && memcmp(output, "-0", 2) == 0) {
        output[0] = '0';
        length = 1;
    }
    return length;
}

static long double bound(const char *text, long double otherwise) { return text ? strtold(text, NULL) : otherwise; }

int torc_decimal_add(const char *first, const char *second, char output[TORC_DECIMAL_BYTES_MAX]) {
    long double a, b;
    if (!parse(first, &a) || !parse(second, &b)) return TORC_DECIMAL_NO_NUMBER;
    return format(a + b, output);
}

TorcDecimalStep torc_decimal_add_within(const char *old, const char *amount, const char *lower, const char *upper, int saturates,
                                        char value[TORC_DECIMAL_BYTES_MAX], char added[TORC_DECIMAL_BYTES_MAX]) {
    long double before = strtold(old, NULL), sum = before + strtold(amount, NULL);
    long double least = fmaxl(bound(lower, -LDBL_MAX), -LDBL_MAX), most = fminl(bound(upper, LDBL_MAX), LDBL_MAX);
    long double bounded = sum < least ? least : sum > most ? most : sum;
    int applies = saturates || bounded == sum;
    long double after = applies ? bounded : before;
    return (TorcDecimalStep){applies, format(after, value), format(after - before, added)};
}

int torc_decimal_are_ordered(const char *lower, const char *upper) { return bound(lower, -LDBL_MAX) <= bound(upper, LDBL_MAX); }

int torc_decimal_is_finite(const char *text) { return isfinite(strtold(text, NULL)); }

int torc_decimal_is_number(const char *text) {
    char *end;
    if (isspace((unsigned char)text[0])) return 0;
    errno = 0;
    long double number = strtold(text, &end);
    if (end == text || *end != 0 || isnan(number)) return 0;
    if (errno == ERANGE && number == 0) return 0;
    return isfinite(number) || strpbrk(text, "iI") != NULL;
}
