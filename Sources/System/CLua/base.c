// The base functions that could catch the end of a script, load bytecode or leave something behind.
#include "internal.h"

// As in Redis, an error such as that of `redis.call` is caught as its text.
static int protected_call(lua_State *L) {
    int count = clua_original(L);
    clua_check(clua_of(L));
    if (lua_toboolean(L, 1) || !lua_istable(L, 2)) return count;
    lua_getfield(L, 2, "err");
    if (lua_isstring(L, 3)) lua_replace(L, 2);
    return lua_gettop(L);
}

// The handler of an error that a hook raised would run without hooks, and so without end.
static int handle_unless_ended(lua_State *L) {
    if (clua_has_ended(clua_of(L))) return 1;
    lua_pushvalue(L, lua_upvalueindex(1));
    lua_insert(L, 1);
    lua_call(L, 1, 1);
    return 1;
}

static int call_with_handler(lua_State *L) {
    if (lua_isfunction(L, 2)) {
        lua_settop(L, 2);
        lua_pushcclosure(L, handle_unless_ended, 1);
    }
    int count = clua_original(L);
    clua_check(clua_of(L));
    return count;
}

static int nil_and_error(lua_State *L) {
    lua_pushnil(L);
    lua_insert(L, -2);
    return 2;
}

static int load_string(lua_State *L) {
    size_t count;
    const char *text = luaL_checklstring(L, 1, &count);
    return clua_load(L, text, count, luaL_optstring(L, 2, text)) ? nil_and_error(L) : 1;
}

static int join_pieces(lua_State *L) {
    luaL_Buffer text;
    luaL_buffinit(L, &text);
    for (;;) {
        clua_check(clua_of(L));
        lua_pushvalue(L, 1);
        lua_call(L, 0, 1);
        if (!lua_isnil(L, -1) && !lua_isstring(L, -1)) return luaL_error(L, "reader function must return a string");
        if (!lua_objlen(L, -1)) break;
        luaL_addvalue(&text);
    }
    lua_pop(L, 1);
    luaL_pushresult(&text);
    return 1;
}

// All pieces first, so that no script runs in the middle of the parser.
static int load_pieces(lua_State *L) {
    const char *name = luaL_optstring(L, 2, "=(load)");
    luaL_checktype(L, 1, LUA_TFUNCTION);
    lua_pushcfunction(L, join_pieces);
    lua_pushvalue(L, 1);
    int status = lua_pcall(L, 1, 1, 0);
    clua_check(clua_of(L));
    return status || clua_load(L, lua_tostring(L, -1), lua_objlen(L, -1), name) ? nil_and_error(L) : 1;
}

static int collect_garbage(lua_State *L) {
    torc_lua *lua = clua_of(L);
    clua_check(lua);
    if (strcmp(luaL_optstring(L, 1, ""), "count")) lua->is_collector_changed = true;
    return clua_original(L);
}

// Lua 5.1.5 counts the results in an `int`, which overflows.
static int unpack(lua_State *L) {
    torc_lua *lua = clua_of(L);
    luaL_checktype(L, 1, LUA_TTABLE);
    int64_t first = luaL_optint(L, 2, 1), last = luaL_optint(L, 3, (int)lua_objlen(L, 1)), count = last - first + 1;
    if (count <= 0) return 0;
    if (count > LUAI_MAXCSTACK || !lua_checkstack(L, (int)count)) return luaL_error(L, "too many results to unpack");
    for (int64_t i = first; i <= last; i++) {
        clua_spend(lua, CLUA_STEPS_OF_VALUE);
        lua_rawgeti(L, 1, (int)i);
    }
    return (int)count;
}

void clua_amend_base(lua_State *L) {
    static const luaL_Reg functions[] = {
        {"pcall", protected_call}, {"xpcall", call_with_handler}, {"loadstring", load_string},
        {"load", load_pieces}, {"collectgarbage", collect_garbage}, {"unpack", unpack}, {0},
    };
    clua_replace(L, functions);
}
