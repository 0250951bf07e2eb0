// The first line of a script: `#!lua flags=no-writes,allow-oom`, or of a library: `#!lua name=queues`.
#include <ctype.h>
#include <strings.h>

#include "internal.h"

static int refuse(lua_State *L, const char *why, const char *word) {
    lua_pushfstring(L, "ERR %s%s", why, word);
    return -1;
}

// Writes the words to the scratch buffer, without their quotes and each with a zero after it. False: a quote is out of place.
static bool split(torc_lua *lua, const uint8_t *at, const uint8_t *end) {
    lua->scratch.count = 0;
    while (at < end) {
        while (at < end && !isspace(*at) && *at != '"' && *at != '\'') clua_put_byte(lua, *at++);
        if (at < end && !isspace(*at)) {
            const uint8_t *closing = memchr(at + 1, *at, (size_t)(end - at - 1));
            if (!closing || !isspace(closing[1])) return false;
            clua_put(lua, at + 1, (size_t)(closing - at - 1));
            at = closing + 1;
        }
        clua_put_byte(lua, 0);
        while (at < end && isspace(*at)) at++;
    }
    return true;
}

int clua_flag_named(const char *name) {
    if (!strcmp(name, "no-writes")) return TORC_LUA_NO_WRITES;
    if (!strcmp(name, "allow-oom")) return TORC_LUA_ALLOW_OOM;
    if (!strcmp(name, "allow-stale")) return TORC_LUA_ALLOW_STALE;
    if (!strcmp(name, "no-cluster")) return TORC_LUA_NO_CLUSTER;
    return !strcmp(name, "allow-cross-slot-keys") ? TORC_LUA_CROSS_SLOT : -1;
}

// Returns the flags and takes the line off `text`, but for its end, so that lines keep their numbers. Or pushes an error: -1.
int clua_read_shebang(lua_State *L, torc_lua_bytes *text) {
    if (text->count < 2 || memcmp(text->start, "#!", 2)) return 0;
    torc_lua *lua = clua_of(L);
    const uint8_t *end = memchr(text->start, '\n', strnlen((const char *)text->start, text->count));
    if (!end) return refuse(L, "Invalid script shebang", "");
    if (!split(lua, text->start, end)) return refuse(L, "Invalid engine in script shebang", "");
    *text = (torc_lua_bytes){end, text->count - (size_t)(end - text->start)};

    char *engine = lua->scratch.start;
    if (strcmp(engine, "#!lua")) return refuse(L, "Unexpected engine in script shebang: ", engine);
    int flags = TORC_LUA_SHEBANG;
    for (char *word = engine + sizeof "#!lua", *next; word < engine + lua->scratch.count; word = next) {
        next = word + strlen(word) + 1;
        if (strncmp(word, "flags=", strlen("flags="))) return refuse(L, "Unknown lua shebang option: ", word);
        char *names = word + strlen("flags=");
        if (!*names) continue;
        for (char *name; (name = strsep(&names, ","));) {
            int flag = clua_flag_named(name);
            if (flag < 0) return refuse(L, "Unexpected flag in script shebang: ", name);
            flags |= flag;
        }
    }
    return flags;
}

bool clua_is_name(const char *name, size_t count) {
    for (size_t i = 0; i < count; i++)
        if (!isalnum((unsigned char)name[i]) && name[i] != '_') return false;
    return count > 0;
}

static bool refuse_library(lua_State *L, const char *why, const char *word) {
    refuse(L, why, word);
    return false;
}

// Pushes the library's name and takes the line off `text`, as above. Or pushes an error, and returns false.
bool clua_read_library_line(lua_State *L, torc_lua_bytes *text) {
    if (text->count < 2 || memcmp(text->start, "#!", 2)) return refuse_library(L, "Missing library metadata", "");
    torc_lua *lua = clua_of(L);
    const uint8_t *end = memchr(text->start, '\n', strnlen((const char *)text->start, text->count));
    if (!end || !split(lua, text->start, end)) return refuse_library(L, "Invalid library metadata", "");
    *text = (torc_lua_bytes){end, text->count - (size_t)(end - text->start)};

    const char *first = lua->scratch.start, *name = NULL;
    for (const char *word = first + strlen(first) + 1; word < first + lua->scratch.count; word += strlen(word) + 1) {
        if (strncasecmp(word, "name=", strlen("name="))) return refuse_library(L, "Invalid metadata value given: ", word);
        if (name) return refuse_library(L, "Invalid metadata value, name argument was given multiple times", "");
        name = word + strlen("name=");
    }
    if (!name) return refuse_library(L, "Library name was not given", "");
    if (!clua_is_name(name, strlen(name))) return refuse_library(L, clua_bad_name, "");
    const char *engine = first + strlen("#!");
    if (strcasecmp(engine, "lua")) {
        lua_pushfstring(L, "ERR Engine '%s' not found", engine);
        return false;
    }
    lua_pushstring(L, name);
    return true;
}
