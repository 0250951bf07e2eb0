// What a script returns, as the reply to its client. Tables are read raw: no code of the script runs any more.
#include <math.h>

#include "cdecimal.h"
#include "internal.h"

static void put_value(torc_lua *lua, lua_State *L, int depth);

static inline char *put(torc_lua *lua, const char *bytes, size_t count) {
    if (count > lua->reply_bytes_max - lua->reply.count) clua_stop(lua, CLUA_END_REPLY_SIZE);
    return memcpy(clua_extend(lua, &lua->reply, count), bytes, count);
}

static void put_head(torc_lua *lua, char kind, int64_t number) {
    char line[CLUA_NUMBER_BYTES_MAX] = {kind};
    size_t count = 1 + clua_format_integer(line + 1, number);
    memcpy(line + count, "\r\n", 2);
    put(lua, line, count + 2);
}

static void put_bulk(torc_lua *lua, const char *bytes, size_t count) {
    put_head(lua, '$', (int64_t)count);
    put(lua, bytes, count);
    put(lua, "\r\n", 2);
}

// Ends of lines in it become spaces.
static void put_line(torc_lua *lua, char kind, const char *bytes, size_t count) {
    if (kind == '$') put_head(lua, kind, (int64_t)count);
    else put(lua, &kind, 1);
    char *line = put(lua, bytes, count);
    for (size_t i = 0; i < count; i++)
        if (line[i] == '\r' || line[i] == '\n') line[i] = ' ';
    put(lua, "\r\n", 2);
}

void clua_reply_error(torc_lua *lua, const char *message) {
    size_t count = strlen(message);
    clua_spend(lua, count);
    while (count && (message[count - 1] == '\r' || message[count - 1] == '\n')) count--;
    put_line(lua, '-', message, count);
}

static bool has_resp3(const torc_lua *lua) { return lua->script->resp == 3; }

static void put_null(torc_lua *lua) {
    if (has_resp3(lua)) put(lua, "_\r\n", 3);
    else put(lua, "$-1\r\n", 5);
}

static void put_boolean(torc_lua *lua, bool value) {
    if (lua->resp == 2 && !value) put_null(lua);
    else if (lua->resp == 3 && has_resp3(lua)) put_line(lua, '#', value ? "t" : "f", 1);
    else put_head(lua, ':', value);
}

// Pushes it, if it is of that type.
static bool has_field(lua_State *L, int table, const char *name, int type) {
    lua_pushstring(L, name);
    lua_rawget(L, table);
    if (lua_type(L, -1) == type) return true;
    lua_pop(L, 1);
    return false;
}

static void put_verbatim(torc_lua *lua, const char *format, const char *bytes, size_t count) {
    char prefix[] = "   :";
    memcpy(prefix, format, strnlen(format, 3));
    put_head(lua, '=', (int64_t)count + 4);
    put(lua, prefix, 4);
    put(lua, bytes, count);
    put(lua, "\r\n", 2);
}

static void put_map_or_set(torc_lua *lua, lua_State *L, bool is_map, int depth) {
    int table = lua_gettop(L);
    clua_unseal(L, table);
    if (lua_getmetatable(L, table)) {
        // It may be weak, and must not lose entries once they are counted.
        lua_pop(L, 1);
        lua_gc(L, LUA_GCSTOP, 0);
        lua->is_collector_changed = true;
    }
    int64_t count = clua_count_keys(L);
    if (has_resp3(lua)) put_head(lua, is_map ? '%' : '~', count);
    else put_head(lua, '*', is_map ? 2 * count : count);
    for (lua_pushnil(L); lua_next(L, table);) {
        lua_pushvalue(L, -2);
        put_value(lua, L, depth);
        if (is_map) put_value(lua, L, depth);
        else lua_pop(L, 1);
    }
}

// Tables such as {ok = …}. False: it is none of them.
static bool put_tagged(torc_lua *lua, lua_State *L, int table, int depth) {
    if (has_field(L, table, "err", LUA_TSTRING)) {
        clua_reply_error(lua, lua_tostring(L, -1));
    } else if (has_field(L, table, "ok", LUA_TSTRING)) {
        put_line(lua, '+', lua_tostring(L, -1), strlen(lua_tostring(L, -1)));
    } else if (has_field(L, table, "double", LUA_TNUMBER)) {
        char digits[CLUA_NUMBER_BYTES_MAX];
        double number = lua_tonumber(L, -1);
        put_line(lua, has_resp3(lua) ? ',' : '$', digits, (size_t)torc_double_format(isnan(number) ? NAN : number, digits));
    } else if (has_field(L, table, "big_number", LUA_TSTRING)) {
        put_line(lua, has_resp3(lua) ? '(' : '$', lua_tostring(L, -1), lua_objlen(L, -1));
    } else if (has_field(L, table, "verbatim_string", LUA_TTABLE) && has_field(L, table + 1, "format", LUA_TSTRING) &&
               has_field(L, table + 1, "string", LUA_TSTRING)) {
        if (has_resp3(lua)) put_verbatim(lua, lua_tostring(L, -2), lua_tostring(L, -1), lua_objlen(L, -1));
        else put_bulk(lua, lua_tostring(L, -1), lua_objlen(L, -1));
    } else if (has_field(L, table, "map", LUA_TTABLE)) {
        put_map_or_set(lua, L, true, depth);
    } else if (has_field(L, table, "set", LUA_TTABLE)) {
        put_map_or_set(lua, L, false, depth);
    } else {
        return false;
    }
    return true;
}

static void put_array(torc_lua *lua, lua_State *L, int table, int depth) {
    int count = 0;
    for (; lua_rawgeti(L, table, count + 1), !lua_isnil(L, -1); lua_pop(L, 1)) count++;
    put_head(lua, '*', count);
    for (int i = 1; i <= count; i++) {
        lua_rawgeti(L, table, i);
        put_value(lua, L, depth);
    }
}

static void put_table(torc_lua *lua, lua_State *L, int depth) {
    if (depth > CLUA_DEPTH_MAX || !lua_checkstack(L, 8)) clua_stop(lua, CLUA_END_REPLY_DEPTH);
    int table = lua_gettop(L);
    clua_check(lua);
    if (!put_tagged(lua, L, table, depth)) put_array(lua, L, table, depth);
    lua_settop(L, table);
}

// Takes it off the stack.
static void put_value(torc_lua *lua, lua_State *L, int depth) {
    clua_spend(lua, CLUA_STEPS_OF_VALUE);
    switch (lua_type(L, -1)) {
    case LUA_TNUMBER: put_head(lua, ':', clua_integer(lua_tonumber(L, -1))); break;
    case LUA_TSTRING: put_bulk(lua, lua_tostring(L, -1), lua_objlen(L, -1)); break;
    case LUA_TBOOLEAN: put_boolean(lua, lua_toboolean(L, -1)); break;
    case LUA_TTABLE: put_table(lua, L, depth + 1); break;
    default: put_null(lua);
    }
    lua_pop(L, 1);
}

void clua_reply_value(lua_State *L) {
    torc_lua *lua = clua_of(L);
    lua->reply.count = 0;
    put_value(lua, L, 0);
}
