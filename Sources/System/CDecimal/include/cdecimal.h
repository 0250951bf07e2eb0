#ifndef TORC_CDECIMAL_H
#define TORC_CDECIMAL_H

/* The longest long double without exponent, with 17 digits behind the point, and its end. */
#define TORC_DECIMAL_BYTES_MAX 5120
#define TORC_DECIMAL_NO_NUMBER (-1)
#define TORC_DECIMAL_NOT_FINITE (-2)

/* Adds two numbers in long double arithmetic, which Swift has on some machines only, and writes the sum with up to 17
   digits behind the point, without trailing zeros and without exponent, as Redis does.
   Returns its length, or one of the codes above. */
int torc_decimal_add(const char *first, const char *second, char output[TORC_DECIMAL_BYTES_MAX]);

/* Whether the number changes, and the lengths of the two texts, or TORC_DECIMAL_NOT_FINITE. */
typedef struct {
    int applies, valueLength, addedLength;
} TorcDecimalStep;

/* Adds two finite numbers, and writes the new value and its difference from the old one. A sum outside the bounds becomes the nearest
   bound if `saturates`, and otherwise leaves the old value. A bound may be NULL. */
TorcDecimalStep torc_decimal_add_within(const char *old, const char *amount, const char *lower, const char *upper, int saturates,
                                        char value[TORC_DECIMAL_BYTES_MAX], char added[TORC_DECIMAL_BYTES_MAX]);

/* Whether lower <= upper. NULL stands for the least or greatest finite number. */
int torc_decimal_are_ordered(const char *lower, const char *upper);

int torc_decimal_is_finite(const char *text);

/* Whether the whole text is a number in long double arithmetic, or an infinity that is called so: what INCRBYFLOAT takes for
   one, though nothing can be added to an infinity. One that is too large or too small for any
   number is none. */
int torc_decimal_is_number(const char *text);

#define TORC_DOUBLE_BYTES_MAX 32

/* Prints a double as Redis 7.2 does, without a terminating zero, and returns the length. */
int torc_double_format(double number, char output[TORC_DOUBLE_BYTES_MAX]);

#endif
