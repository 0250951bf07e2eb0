// SHA-1, which names scripts. Nothing else that a node links has it.
#include <endian.h>

#include "internal.h"

enum { BLOCK_BYTES = 64 };

static inline uint32_t rotated(uint32_t word, int by) { return word << by | word >> (32 - by); }

static void absorb(uint32_t state[5], const uint8_t *block) {
    uint32_t w[16], a = state[0], b = state[1], c = state[2], d = state[3], e = state[4];
    memcpy(w, block, sizeof w);
#pragma GCC unroll 80
    for (int t = 0; t < 80; t++) {
        w[t % 16] = t < 16 ? be32toh(w[t]) : rotated(w[(t - 3) % 16] ^ w[(t - 8) % 16] ^ w[(t - 14) % 16] ^ w[t % 16], 1);
        uint32_t mixed = t < 20   ? (d ^ (b & (c ^ d))) + 0x5a827999
                         : t < 40 ? (b ^ c ^ d) + 0x6ed9eba1
                         : t < 60 ? ((b & c) | (d & (b | c))) + 0x8f1bbcdc
                                  : (b ^ c ^ d) + 0xca62c1d6;
        uint32_t next = rotated(a, 5) + mixed + e + w[t % 16];
        e = d, d = c, c = rotated(b, 30), b = a, a = next;
    }
    state[0] += a, state[1] += b, state[2] += c, state[3] += d, state[4] += e;
}

void torc_lua_sha1(torc_lua_bytes text, uint8_t *digits) {
    uint32_t state[5] = {0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0};
    size_t rest = text.count % BLOCK_BYTES, whole = text.count - rest;
    for (size_t at = 0; at < whole; at += BLOCK_BYTES) absorb(state, text.start + at);

    uint8_t tail[2 * BLOCK_BYTES] = {0};
    if (rest) memcpy(tail, text.start + whole, rest);
    tail[rest] = 0x80;
    uint64_t bits = htobe64((uint64_t)text.count * 8);
    size_t count = rest + sizeof bits < BLOCK_BYTES ? BLOCK_BYTES : 2 * BLOCK_BYTES;
    memcpy(tail + count - sizeof bits, &bits, sizeof bits);
    for (size_t at = 0; at < count; at += BLOCK_BYTES) absorb(state, tail + at);

#pragma GCC unroll 40
    for (int i = 0; i < CLUA_SHA_DIGITS; i++) digits[i] = (uint8_t)"0123456789abcdef"[state[i / 8] >> (28 - i % 8 * 4) & 15];
}
