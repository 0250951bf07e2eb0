#include <xxhash.h>

#if defined(__x86_64__) && __has_include(<xxh_x86dispatch.h>)
#define XXH_DISPATCH_DISABLE_REPLACE
#include <xxh_x86dispatch.h>
#define TORC_XXH3_LONG XXH3_64bits_withSeed_dispatch
#define TORC_XXH3_UPDATE XXH3_64bits_update_dispatch
#else
#define TORC_XXH3_LONG XXH3_64bits_withSeed
#define TORC_XXH3_UPDATE XXH3_64bits_update
#endif

/* The library's XXH3_64bits_withSeed, with the widest vector instructions of this processor. */
static inline XXH64_hash_t torc_xxh3_long(const void *bytes, size_t count, XXH64_hash_t seed) {
    return TORC_XXH3_LONG(bytes, count, seed);
}

/* XXH3_64bits_update, with the same instructions. */
static inline void torc_xxh3_update(XXH3_state_t *state, const void *bytes, size_t count) {
    TORC_XXH3_UPDATE(state, bytes, count);
}

/* From here on, xxHash's names mean the inline code in its header. Swift still sees the library's functions. */
#define XXH_INLINE_ALL
#include <xxhash.h>

/* XXH3_64bits_withSeed. Short inputs avoid the call into the shared library. */
static inline XXH64_hash_t torc_xxh3(const void *bytes, size_t count, XXH64_hash_t seed) {
    return count > 240 ? torc_xxh3_long(bytes, count, seed) : XXH3_64bits_withSeed(bytes, count, seed);
}
