// Text to functions, and the functions that are kept.
#include "internal.h"

enum { COMPILED_COUNT_MAX = 1024, COMPILED_BYTES_MAX = 16 << 20, PIECE_BYTES = 256 };

typedef struct {
    const char *at, *end;
    bool has_begun;
} source;

// In pieces, because the compiler takes quadratic time for some texts, and no hook runs in it.
static const char *next_piece(lua_State *L, void *context, size_t *count) {
    source *text = context;
    if (!text->has_begun) {
        // Lua knows bytecode by the first byte: after a space all is text.
        text->has_begun = true;
        *count = 1;
        return " ";
    }
    if (clua_has_ended(clua_of(L))) return NULL;
    *count = text->end - text->at < PIECE_BYTES ? (size_t)(text->end - text->at) : PIECE_BYTES;
    text->at += *count;
    return text->at - *count;
}

// As `luaL_loadbuffer`.
int clua_load(lua_State *L, const char *text, size_t count, const char *name) {
    // The parser of Lua 5.1.5 does not keep the name from the collector.
    lua_pushstring(L, name);
    int status = lua_load(L, next_piece, &(source){text, text + count, false}, name);
    lua_remove(L, -2);
    clua_check(clua_of(L));
    return status;
}

// All at once: who fills the cache makes up a text for each call, and the few that come again are compiled again.
static void forget(lua_State *L, int cache) {
    for (lua_pushnil(L); lua_next(L, cache);) {
        lua_pushvalue(L, -2);
        lua_pushnil(L);
        lua_rawset(L, cache);
        lua_pop(L, 1);
    }
    clua_of(L)->compiled_count = clua_of(L)->compiled_bytes = 0;
}

// The cache has functions by their digits, and recent ones by a number too: that spares making a string of the digits.
static bool push_kept(torc_lua *lua, lua_State *L, int cache) {
    const uint8_t *sha = lua->script->sha;
    int place = (sha[0] * 97 + sha[1] * 11 + sha[2]) % CLUA_RECENT_SCRIPTS;
    lua_rawgeti(L, cache, place + 1);
    if (!lua_isnil(L, -1) && !memcmp(lua->recent_shas[place], sha, CLUA_SHA_DIGITS)) return true;
    lua_pop(L, 1);
    lua_pushlstring(L, (const char *)sha, CLUA_SHA_DIGITS);
    lua_rawget(L, cache);
    if (lua_isnil(L, -1)) {
        lua_pop(L, 1);
        return false;
    }
    lua_pushvalue(L, -1);
    lua_rawseti(L, cache, place + 1);
    memcpy(lua->recent_shas[place], sha, CLUA_SHA_DIGITS);
    return true;
}

// Puts the value on top into the cache, under that many digits of the present SHA-1.
void clua_keep(lua_State *L, int cache, size_t sha_digits, size_t bytes) {
    torc_lua *lua = clua_of(L);
    if (bytes > COMPILED_BYTES_MAX) return;
    if (lua->compiled_count == COMPILED_COUNT_MAX || lua->compiled_bytes + bytes > COMPILED_BYTES_MAX) forget(L, cache);
    lua_pushlstring(L, (const char *)lua->script->sha, sha_digits);
    lua_pushvalue(L, -2);
    lua_rawset(L, cache);
    lua->compiled_count++;
    lua->compiled_bytes += bytes;
}

// Sets `flags` and pushes the function of the present script; or pushes why there is none, and returns false.
bool clua_push_script(lua_State *L, int cache) {
    torc_lua *lua = clua_of(L);
    torc_lua_bytes text = lua->script->text;
    if ((lua->flags = clua_read_shebang(L, &text)) < 0) return false;
    if (push_kept(lua, L, cache)) return true;

    size_t before = lua->bytes_ever;
    if (clua_load(L, text.count ? (const char *)text.start : "", text.count, "@user_script")) {
        lua_pushfstring(L, "ERR Error compiling script (new function): %s", lua_tostring(L, -1));
        return false;
    }
    // The text stands for constants that Lua had already.
    clua_keep(L, cache, CLUA_SHA_DIGITS, lua->bytes_ever - before + text.count);
    return true;
}
