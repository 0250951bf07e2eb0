// `cjson.encode`.
#include <math.h>

#include "internal.h"

typedef struct {
    lua_State *L;
    torc_lua *lua;
    const clua_json_settings *settings;
} encoder;

static void put_value(const encoder *e, int depth);

static void refuse(const encoder *e, int index, const char *why) {
    luaL_error(e->L, "Cannot serialise %s: %s", luaL_typename(e->L, index), why);
}

static void put_word(const encoder *e, const char *word) { clua_put(e->lua, word, strlen(word)); }

static void put_escaped(const encoder *e, uint8_t byte) {
    const char *known = byte ? strchr(clua_json_escaped, byte) : NULL, *hex = "0123456789abcdef";
    if (known) clua_put(e->lua, (char[]){'\\', clua_json_escapes[known - clua_json_escaped]}, 2);
    else clua_put(e->lua, (char[]){'\\', 'u', '0', '0', hex[byte >> 4], hex[byte & 15]}, 6);
}

static void put_string(const encoder *e, int index) {
    static const bool needs_escape[256] = {[0 ... 31] = true, ['"'] = true, ['/'] = true, ['\\'] = true, [127] = true};
    size_t count;
    const uint8_t *at = (const uint8_t *)lua_tolstring(e->L, index, &count), *end = at + count;
    clua_spend(e->lua, count);
    clua_put_byte(e->lua, '"');
    while (at < end) {
        const uint8_t *plain = at;
        while (!needs_escape[*at]) at++; // at the latest the zero after it does
        clua_put(e->lua, plain, (size_t)(at - plain));
        if (at < end) put_escaped(e, *at++);
    }
    clua_put_byte(e->lua, '"');
}

static void put_number(const encoder *e, int index) {
    double number = lua_tonumber(e->L, index);
    char digits[CLUA_NUMBER_BYTES_MAX];
    if (isfinite(number)) clua_put(e->lua, digits, clua_format_number(digits, number, e->settings->precision));
    else if (e->settings->encode_invalid == CLUA_JSON_OFF) refuse(e, index, "must not be NaN or Inf");
    else
        put_word(e, e->settings->encode_invalid == CLUA_JSON_AS_NULL ? "null"
                    : isnan(number)                                  ? "nan"
                    : number < 0                                     ? "-inf"
                                                                     : "inf");
}

// 0: it is an object.
static int array_length(const encoder *e) {
    const clua_json_settings *settings = e->settings;
    clua_keys keys = clua_survey_keys(e->L);
    bool is_sparse =
        settings->sparse_ratio && keys.last > settings->sparse_safe && keys.last > (double)keys.count * settings->sparse_ratio;
    // Keys beyond an `int`, such as times in milliseconds, make an object in Redis too.
    if (!keys.are_indices || keys.last > INT_MAX) return 0;
    if (is_sparse && !settings->sparse_convert) refuse(e, -1, "excessively sparse array");
    return is_sparse ? 0 : (int)keys.last;
}

static void put_key(const encoder *e) {
    if (lua_type(e->L, -2) == LUA_TSTRING) {
        put_string(e, -2);
        return;
    }
    if (lua_type(e->L, -2) != LUA_TNUMBER) refuse(e, -2, "table key must be a number or string");
    clua_put_byte(e->lua, '"');
    put_number(e, -2);
    clua_put_byte(e->lua, '"');
}

static void put_table(const encoder *e, int depth) {
    lua_State *L = e->L;
    if (depth > e->settings->encode_depth || depth > CLUA_DEPTH_MAX || !lua_checkstack(L, 6))
        luaL_error(L, "Cannot serialise, excessive nesting (%d)", depth);
    int length = array_length(e);
    clua_put_byte(e->lua, length ? '[' : '{');
    if (!length) lua_pushnil(L);
    for (int i = 0; length ? i < length : lua_next(L, -2); i++) {
        if (i) clua_put_byte(e->lua, ',');
        if (length) {
            lua_rawgeti(L, -1, i + 1);
        } else {
            put_key(e);
            clua_put_byte(e->lua, ':');
        }
        put_value(e, depth);
    }
    clua_put_byte(e->lua, length ? ']' : '}');
}

// Takes it off the stack.
static void put_value(const encoder *e, int depth) {
    clua_spend(e->lua, CLUA_STEPS_OF_VALUE);
    switch (lua_type(e->L, -1)) {
    case LUA_TSTRING: put_string(e, -1); break;
    case LUA_TNUMBER: put_number(e, -1); break;
    case LUA_TBOOLEAN: put_word(e, lua_toboolean(e->L, -1) ? "true" : "false"); break;
    case LUA_TTABLE: put_table(e, depth + 1); break;
    case LUA_TNIL:
    case LUA_TLIGHTUSERDATA: put_word(e, "null"); break;
    default: refuse(e, -1, "type not supported");
    }
    lua_pop(e->L, 1);
}

int clua_json_encode(lua_State *L) {
    luaL_argcheck(L, lua_gettop(L) == 1, 1, "expected 1 argument");
    encoder e = {L, clua_of(L), clua_json_settings_of(L)};
    e.lua->scratch.count = 0;
    put_value(&e, 0);
    return clua_push_scratch(L);
}
