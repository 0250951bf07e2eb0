// The functions of `table` that write past seals, or loop where no hook runs. A length says nothing of memory: a table with 30
// entries can have one of a billion.
#include "internal.h"

static int checked_length(lua_State *L) {
    luaL_checktype(L, 1, LUA_TTABLE);
    return (int)lua_objlen(L, 1);
}

// Moves the gap at `from` to `to`.
static void move_gap(lua_State *L, int from, int to) {
    torc_lua *lua = clua_of(L);
    for (int step = from < to ? 1 : -1; from != to; from += step) {
        clua_spend(lua, CLUA_STEPS_OF_VALUE);
        lua_rawgeti(L, 1, from + step);
        lua_rawseti(L, 1, from);
    }
}

static int insert(lua_State *L) {
    int length = checked_length(L), count = lua_gettop(L);
    if (count != 2 && count != 3) return luaL_error(L, "wrong number of arguments to 'insert'");
    luaL_argcheck(L, length < INT_MAX, 1, "table overflow");
    int position = count == 3 ? luaL_checkint(L, 2) : length + 1;
    if (!length) clua_refuse_sealed(L, 1);
    if (position <= length) move_gap(L, length + 1, position);
    lua_rawseti(L, 1, position);
    return 0;
}

static int take_out(lua_State *L) {
    int length = checked_length(L), position = luaL_optint(L, 2, length);
    if (position < 1 || position > length) return 0;
    lua_rawgeti(L, 1, position);
    move_gap(L, position, length);
    lua_pushnil(L);
    lua_rawseti(L, 1, length);
    return 1;
}

static int concatenate(lua_State *L) {
    torc_lua *lua = clua_of(L);
    size_t separator_count, count;
    const char *separator = luaL_optlstring(L, 2, "", &separator_count);
    int length = checked_length(L), first = luaL_optint(L, 3, 1), last = luaL_optint(L, 4, length);
    lua->scratch.count = 0;
    for (int64_t i = first; i <= last; i++) {
        clua_spend(lua, CLUA_STEPS_OF_VALUE);
        lua_rawgeti(L, 1, (int)i);
        const char *part = lua_tolstring(L, -1, &count);
        if (!part) return luaL_error(L, "invalid value (%s) at index %d in table for 'concat'", luaL_typename(L, -1), (int)i);
        if (i > first) clua_put(lua, separator, separator_count);
        clua_put(lua, part, count);
        lua_pop(L, 1);
    }
    return clua_push_scratch(L);
}

static int call_checked(lua_State *L) {
    clua_check(clua_of(L));
    lua_pushvalue(L, lua_upvalueindex(1));
    lua_insert(L, 1);
    lua_call(L, 2, 1);
    return 1;
}

// For those that call their second argument again and again.
static int calling(lua_State *L) {
    if (lua_iscfunction(L, 2)) {
        lua_settop(L, 2);
        lua_pushcclosure(L, call_checked, 1);
    }
    return clua_original(L);
}

static int for_each(lua_State *L) {
    clua_unseal(L, 1);
    return calling(L);
}

static int is_less(lua_State *L) {
    clua_check(clua_of(L));
    lua_pushboolean(L, lua_lessthan(L, 1, 2));
    return 1;
}

// Even the worst order of a few numbers or short strings is sorted at once.
static bool is_soon_sorted(lua_State *L, int length) {
    enum { COUNT_MAX = 256, STRING_BYTES_MAX = 64 };
    bool is_small = length <= COUNT_MAX;
    for (int i = 1; is_small && i <= length; i++) {
        lua_rawgeti(L, 1, i);
        is_small = lua_type(L, -1) == LUA_TNUMBER || (lua_type(L, -1) == LUA_TSTRING && lua_objlen(L, -1) <= STRING_BYTES_MAX);
        lua_pop(L, 1);
    }
    return is_small;
}

static int sort(lua_State *L) {
    int length = checked_length(L);
    clua_check(clua_of(L));
    if (!lua_isnoneornil(L, 2) || is_soon_sorted(L, length)) return calling(L);
    lua_settop(L, 1);
    lua_pushcfunction(L, is_less);
    return clua_original(L);
}

static int largest_index(lua_State *L) {
    luaL_checktype(L, 1, LUA_TTABLE);
    double largest = 0;
    for (lua_pushnil(L); lua_next(L, 1); lua_pop(L, 1)) {
        clua_spend(clua_of(L), CLUA_STEPS_OF_VALUE);
        if (lua_type(L, -2) == LUA_TNUMBER && lua_tonumber(L, -2) > largest) largest = lua_tonumber(L, -2);
    }
    lua_pushnumber(L, largest);
    return 1;
}

void clua_amend_table(lua_State *L) {
    static const luaL_Reg functions[] = {
        {"insert", insert}, {"remove", take_out}, {"concat", concatenate}, {"sort", sort},
        {"foreach", for_each}, {"foreachi", calling}, {"maxn", largest_index}, {0},
    };
    clua_replace(L, functions);
}
