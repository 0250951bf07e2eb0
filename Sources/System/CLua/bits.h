// Numbers as bytes, for `struct` and `cmsgpack`. Bytes beyond the eighth are written as zeros and not read.
#pragma once

#include "internal.h"

static inline void clua_put_bits(torc_lua *lua, uint64_t bits, size_t count, bool is_big_endian) {
    char *bytes = clua_extend(lua, &lua->scratch, count);
    for (size_t i = 0; i < count; i++, bits >>= 8) bytes[is_big_endian ? count - 1 - i : i] = (char)bits;
}

static inline uint64_t clua_read_bits(const char *bytes, size_t count, bool is_big_endian) {
    uint64_t bits = 0;
    for (size_t i = 0; i < count; i++) bits = bits << 8 | (uint8_t)bytes[is_big_endian ? i : count - 1 - i];
    return bits;
}

static inline int64_t clua_signed(uint64_t bits, size_t count) {
    size_t unused = count && count < 8 ? 64 - 8 * count : 0;
    return (int64_t)(bits << unused) >> unused;
}

typedef union {
    float narrow;
    double wide;
    uint32_t narrow_bits;
    uint64_t wide_bits;
} clua_real;

static inline uint64_t clua_bits_of_real(double number, size_t count) {
    return count == 4 ? (clua_real){.narrow = (float)number}.narrow_bits : (clua_real){.wide = number}.wide_bits;
}

static inline double clua_real_of_bits(uint64_t bits, size_t count) {
    return count == 4 ? (clua_real){.narrow_bits = (uint32_t)bits}.narrow : (clua_real){.wide_bits = bits}.wide;
}
