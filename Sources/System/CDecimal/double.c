/* Prints doubles with Grisu2 (Loitsch, "Printing Floating-Point Numbers Quickly and Accurately with Integers", 2010).
   Its digits always read back as the same number, but now and then are not the shortest or closest. Redis uses it, so a
   library that finds the shortest digits would not give the same replies. */
#include <math.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "cdecimal.h"

typedef unsigned __int128 uint128;

/* digits * 10^exponent */
typedef struct {
    uint64_t digits;
    int exponent;
} Decimal;

enum { FIRST_POWER = -348, POWER_STEP = 8, FRACTION_BITS_MAX = 60 };

/* The leading 64 bits of 10^-348, 10^-340, ... 10^340, rounded to nearest. */
static const uint64_t powers[] = {
    0xfa8fd5a0081c0288, 0xbaaee17fa23ebf76, 0x8b16fb203055ac76, 0xcf42894a5dce35ea, 0x9a6bb0aa55653b2d, 0xe61acf033d1a45df,
    0xab70fe17c79ac6ca, 0xff77b1fcbebcdc4f, 0xbe5691ef416bd60c, 0x8dd01fad907ffc3c, 0xd3515c2831559a83, 0x9d71ac8fada6c9b5,
    0xea9c227723ee8bcb, 0xaecc49914078536d, 0x823c12795db6ce57, 0xc21094364dfb5637, 0x9096ea6f3848984f, 0xd77485cb25823ac7,
    0xa086cfcd97bf97f4, 0xef340a98172aace5, 0xb23867fb2a35b28e, 0x84c8d4dfd2c63f3b, 0xc5dd44271ad3cdba, 0x936b9fcebb25c996,
    0xdbac6c247d62a584, 0xa3ab66580d5fdaf6, 0xf3e2f893dec3f126, 0xb5b5ada8aaff80b8, 0x87625f056c7c4a8b, 0xc9bcff6034c13053,
    0x964e858c91ba2655, 0xdff9772470297ebd, 0xa6dfbd9fb8e5b88f, 0xf8a95fcf88747d94, 0xb94470938fa89bcf, 0x8a08f0f8bf0f156b,
    0xcdb02555653131b6, 0x993fe2c6d07b7fac, 0xe45c10c42a2b3b06, 0xaa242499697392d3, 0xfd87b5f28300ca0e, 0xbce5086492111aeb,
    0x8cbccc096f5088cc, 0xd1b71758e219652c, 0x9c40000000000000, 0xe8d4a51000000000, 0xad78ebc5ac620000, 0x813f3978f8940984,
    0xc097ce7bc90715b3, 0x8f7e32ce7bea5c70, 0xd5d238a4abe98068, 0x9f4f2726179a2245, 0xed63a231d4c4fb27, 0xb0de65388cc8ada8,
    0x83c7088e1aab65db, 0xc45d1df942711d9a, 0x924d692ca61be758, 0xda01ee641a708dea, 0xa26da3999aef774a, 0xf209787bb47d6b85,
    0xb454e4a179dd1877, 0x865b86925b9bc5c2, 0xc83553c5c8965d3d, 0x952ab45cfa97a0b3, 0xde469fbd99a05fe3, 0xa59bc234db398c25,
    0xf6c69a72a3989f5c, 0xb7dcbf5354e9bece, 0x88fcf317f22241e2, 0xcc20ce9bd35c78a5, 0x98165af37b2153df, 0xe2a0b5dc971f303a,
    0xa8d9d1535ce3b396, 0xfb9b7cd9a4a7443c, 0xbb764c4ca7a44410, 0x8bab8eefb6409c1a, 0xd01fef10a657842c, 0x9b10a4e5e9913129,
    0xe7109bfba19c0c9d, 0xac2820d9623bf429, 0x80444b5e7aa7cf85, 0xbf21e44003acdd2d, 0x8e679c2f5e44ff8f, 0xd433179d9c8cb841,
    0x9e19db92b4e31ba9, 0xeb96bf6ebadf77d9, 0xaf87023b9bf0ee6b,
};

/* floor(log2(10^power)) */
static int binary_exponent(int power) { return power * 1741647 >> 19; }

static uint64_t scaled(uint64_t number, uint64_t factor) { return (uint64_t)(((uint128)number * factor + (1ull << 63)) >> 64); }

/* The decimal with the fewest digits between `low` and `high` that is closest to `exact`. All three have `point` fraction bits. */
static Decimal shortest_within(uint64_t low, uint64_t exact, uint64_t high, int point) {
    uint64_t width = high - low, excess = high - exact, unit = 1ull << point, rest = high & (unit - 1);
    Decimal result = {high >> point, 0};
    /* `rest` is the distance from the result up to `high`, and `unit` the value of its last digit. */
    while (rest + result.digits % 10 * unit <= width) {
        rest += result.digits % 10 * unit;
        result = (Decimal){result.digits / 10, result.exponent + 1};
        unit *= 10;
    }
    for (; rest > width; width *= 10, excess *= 10) {
        result = (Decimal){result.digits * 10 + (rest * 10 >> point), result.exponent - 1};
        rest = rest * 10 & (unit - 1);
    }
    for (; width - rest >= unit && rest + unit / 2 < excess; rest += unit) result.digits--;
    return result;
}

/* Of a finite number above 0. */
static Decimal to_decimal(double number) {
    const uint64_t implicit_bit = 1ull << 52;
    uint64_t bits;
    memcpy(&bits, &number, sizeof bits);
    int biased = (int)(bits >> 52);
    uint64_t significand = biased ? bits % implicit_bit + implicit_bit : bits;
    int shift = __builtin_clzll(significand), exponent = (biased ? biased : 1) - 1075 - shift;
    /* Half the distances to the neighbouring doubles. */
    uint64_t exact = significand << shift, above = 1ull << (shift - 1), below = significand == implicit_bit ? above / 2 : above;

    /* The smallest power that leaves few enough fraction bits. The first guess is never too large. */
    int index = ((-exponent - 64) * 3 / 10 - FIRST_POWER) / POWER_STEP, point;
    while ((point = -exponent - 1 - binary_exponent(FIRST_POWER + index * POWER_STEP)) > FRACTION_BITS_MAX) index++;
    uint64_t factor = powers[index];
    Decimal result = shortest_within(scaled(exact - below, factor) + 1, scaled(exact, factor), scaled(exact + above, factor) - 1, point);
    result.exponent -= FIRST_POWER + index * POWER_STEP;
    return result;
}

static int digit_count(uint64_t number) {
    int count = 1;
    while (number /= 10) count++;
    return count;
}

/* Writes `count` digits, of which the last `decimals` follow a point. Returns their end. */
static char *put_digits(char *start, uint64_t number, int count, int decimals) {
    char *end = start + count + (decimals > 0);
    for (char *next = end; next > start; number /= 10) {
        *--next = (char)('0' + number % 10);
        if (--decimals == 0) *--next = '.';
    }
    return end;
}

static char *put_integer(char *start, uint64_t number) { return put_digits(start, number, digit_count(number), 0); }

static char *put_decimal(char *start, Decimal number) {
    int count = digit_count(number.digits), decimals = -number.exponent, magnitude = count - 1 + number.exponent;
    if (number.exponent >= 0 && number.exponent < 8) return put_digits(put_integer(start, number.digits), 0, number.exponent, 0);
    if (decimals > 0 && (decimals < 7 || abs(magnitude) < 4))
        return put_digits(start, number.digits, count > decimals ? count : decimals + 1, decimals);
    char *end = put_digits(start, number.digits, count, count - 1);
    memcpy(end, magnitude < 0 ? "e-" : "e+", 2);
    return put_integer(end + 2, (uint64_t)abs(magnitude));
}

int torc_double_format(double number, char output[TORC_DOUBLE_BYTES_MAX]) {
    char *end = output;
    if (signbit(number)) *end++ = '-';
    number = fabs(number);
    if (number <= 0x1p62 && number == (double)(int64_t)number) end = put_integer(end, (uint64_t)number);
    else if (isfinite(number)) end = put_decimal(end, to_decimal(number));
    else end = (char *)memcpy(end, isnan(number) ? "nan" : "inf", 3) + 3;
    return (int)(end - output);
}
