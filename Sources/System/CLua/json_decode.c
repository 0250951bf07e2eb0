// `cjson.decode`. It takes what that takes, which is more than JSON, and has its words for what it does not. A zero ends the
// text.
#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "internal.h"

typedef struct {
    lua_State *L;
    torc_lua *lua;
    const clua_json_settings *settings;
    const char *start, *at;
    const char *expected; // for errors
} decoder;

static void push_value(decoder *d, int depth);

static _Noreturn void refuse(decoder *d, const char *found, const char *where) {
    luaL_error(d->L, "Expected %s but found %s at character %d", d->expected, found, (int)(where - d->start) + 1);
    __builtin_unreachable();
}

// Of \uXXXX; -1 if that is not there.
static int code_unit(const char *at) {
    if (at[0] != '\\' || at[1] != 'u') return -1;
    int unit = 0;
    for (int i = 2; i < 6; i++) {
        if (!isxdigit((uint8_t)at[i])) return -1;
        unit = unit * 16 + (at[i] & 15) + (at[i] > '9' ? 9 : 0);
    }
    return unit;
}

static void put_code_point(decoder *d) {
    int point = code_unit(d->at);
    if (point >= 0xd800 && point < 0xe000) {
        int low = code_unit(d->at + 6);
        point = point < 0xdc00 && low >= 0xdc00 && low < 0xe000 ? 0x10000 + (point - 0xd800) * 0x400 + (low - 0xdc00) : -1;
    }
    if (point < 0) refuse(d, "invalid unicode escape code", d->at);
    d->at += point >= 0x10000 ? 12 : 6;
    int following = (point >= 0x80) + (point >= 0x800) + (point >= 0x10000);
    clua_put_byte(d->lua, (int[]){0, 0xc0, 0xe0, 0xf0}[following] | point >> 6 * following);
    while (following--) clua_put_byte(d->lua, 0x80 | (point >> 6 * following & 0x3f));
}

static void put_escaped(decoder *d) {
    const char *known = d->at[1] ? strchr(clua_json_escapes, d->at[1]) : NULL;
    if (!known) refuse(d, "invalid escape code", d->at);
    clua_put_byte(d->lua, clua_json_escaped[known - clua_json_escapes]);
    d->at += 2;
}

static void push_string(decoder *d) {
    clua_buffer *scratch = &d->lua->scratch;
    scratch->count = 0;
    for (d->at++;;) {
        const char *plain = d->at;
        size_t count = strcspn(plain, "\"\\");
        d->at += count;
        clua_spend(d->lua, count + 1);
        if (!*d->at) refuse(d, "unexpected end of string", d->at);
        if (*d->at == '\\' || scratch->count) clua_put(d->lua, plain, count);
        if (*d->at == '"') {
            d->at++;
            lua_pushlstring(d->L, scratch->count ? scratch->start : plain, scratch->count ? scratch->count : count);
            return;
        }
        if (d->at[1] == 'u') put_code_point(d);
        else put_escaped(d);
    }
}

static bool is_digit(char byte) { return byte >= '0' && byte <= '9'; }

static bool is_number_beyond_json(const char *at) {
    if (*at == '+') return true;
    at += *at == '-';
    if (is_digit(*at)) return *at == '0' && (is_digit(at[1]) || at[1] == 'x' || at[1] == 'X');
    return !strncasecmp(at, "inf", 3) || !strncasecmp(at, "nan", 3);
}

static double read_number(decoder *d) {
    bool begins_well = *d->at == '-' || is_digit(*d->at);
    if (is_number_beyond_json(d->at) ? !d->settings->decode_invalid : !begins_well)
        refuse(d, begins_well ? "invalid number" : "invalid token", d->at);
    // Most are short and whole, and `strtod` is slow.
    char *end = (char *)d->at;
    double number = 0;
    while (is_digit(*end) && end - d->at < 15) number = number * 10 + (*end++ - '0');
    if (*end != ',' && *end != '}' && *end != ']') number = strtod(d->at, &end);
    if (end == d->at) refuse(d, "invalid number", d->at);
    d->at = end;
    return number;
}

static bool skip_word(decoder *d, const char *word) {
    if (*d->at != *word || strncmp(d->at, word, strlen(word))) return false;
    d->at += strlen(word);
    return true;
}

static void push_scalar(decoder *d) {
    if (*d->at == '"') push_string(d);
    else if (skip_word(d, "true")) lua_pushboolean(d->L, true);
    else if (skip_word(d, "false")) lua_pushboolean(d->L, false);
    else if (skip_word(d, "null")) lua_pushlightuserdata(d->L, NULL);
    else lua_pushnumber(d->L, read_number(d));
}

static const char *const mark_names[256] = {
    ['{'] = "T_OBJ_BEGIN", ['}'] = "T_OBJ_END", ['['] = "T_ARR_BEGIN", [']'] = "T_ARR_END",
    [':'] = "T_COLON",     [','] = "T_COMMA",   [0] = "T_END",
};

static _Noreturn void refuse_next(decoder *d) {
    static const char *const type_names[] = {
        [LUA_TSTRING] = "T_STRING", [LUA_TNUMBER] = "T_NUMBER", [LUA_TBOOLEAN] = "T_BOOLEAN", [LUA_TLIGHTUSERDATA] = "T_NULL",
    };
    const char *where = d->at;
    if (mark_names[(uint8_t)*where]) refuse(d, mark_names[(uint8_t)*where], where);
    push_scalar(d);
    refuse(d, type_names[lua_type(d->L, -1)], where);
}

static char peek(decoder *d) {
    while (*d->at == ' ' || *d->at == '\n' || *d->at == '\t' || *d->at == '\r') d->at++;
    return *d->at;
}

static void expect(decoder *d, char byte, const char *what) {
    d->expected = what;
    if (peek(d) != byte) refuse_next(d);
}

static void add_member(decoder *d, int depth) {
    expect(d, '"', "object key string");
    push_string(d);
    expect(d, ':', "colon");
    d->at++;
    push_value(d, depth);
    lua_rawset(d->L, -3);
}

static void push_table(decoder *d, int depth) {
    bool is_array = *d->at++ == '[';
    if (depth > d->settings->decode_depth || depth > CLUA_DEPTH_MAX || !lua_checkstack(d->L, 6))
        luaL_error(d->L, "Found too many nested data structures (%d) at character %d", depth, (int)(d->at - d->start));
    lua_newtable(d->L);
    for (int i = 1; peek(d) != (is_array ? ']' : '}'); i++) {
        if (i > 1) {
            expect(d, ',', is_array ? "comma or array end" : "comma or object end");
            d->at++;
        }
        if (is_array) {
            push_value(d, depth);
            lua_rawseti(d->L, -2, i);
        } else {
            add_member(d, depth);
        }
    }
    d->at++;
}

static void push_value(decoder *d, int depth) {
    clua_spend(d->lua, CLUA_STEPS_OF_VALUE);
    d->expected = "value";
    char first = peek(d);
    if (first == '{' || first == '[') push_table(d, depth + 1);
    else if (mark_names[(uint8_t)first]) refuse_next(d);
    else push_scalar(d);
}

int clua_json_decode(lua_State *L) {
    luaL_argcheck(L, lua_gettop(L) == 1, 1, "expected 1 argument");
    size_t count;
    const char *text = luaL_checklstring(L, 1, &count);
    if (count >= 2 && memchr(text, 0, 2)) return luaL_error(L, "JSON parser does not support UTF-16 or UTF-32");
    decoder d = {L, clua_of(L), clua_json_settings_of(L), text, text, NULL};
    push_value(&d, 0);
    expect(&d, 0, "the end");
    return 1;
}
