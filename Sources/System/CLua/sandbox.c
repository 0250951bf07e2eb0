// What a script can reach: all of it is named here.
#include <lua5.1/lualib.h>
// After Lua: it includes nothing itself.
#include <lua5.1/lua-bitop.h>
#include <time.h>

#include "internal.h"

// Without `newproxy` no script has a finalizer, without `getfenv` and `setfenv` none reaches an environment.
static const char *const base_names[] = {
    "_VERSION", "assert", "collectgarbage", "error", "gcinfo", "getmetatable", "ipairs", "load", "loadstring", "next", "pairs",
    "pcall", "rawequal", "rawget", "rawset", "select", "setmetatable", "tonumber", "tostring", "type", "unpack", "xpcall", NULL,
};

static int processor_seconds(lua_State *L) {
    lua_pushnumber(L, (lua_Number)clock() / CLOCKS_PER_SEC);
    return 1;
}

static void fill_os(lua_State *L) {
    lua_pushcfunction(L, processor_seconds);
    lua_setfield(L, -2, "clock");
}

static const struct library {
    const char *name;
    void (*complete)(lua_State *L);
} libraries[] = {
    {"coroutine", clua_amend_coroutine},
    {"table", clua_amend_table},
    {"string", clua_amend_string},
    {"math", clua_amend_math},
    {"bit", clua_amend_bit},
    {"os", fill_os},
    {"redis", clua_fill_redis},
    {"cjson", clua_fill_json},
    {"cmsgpack", clua_fill_msgpack},
    {"struct", clua_fill_struct},
    {0},
};

// In the table on top. Each has what it replaces as its upvalue.
void clua_replace(lua_State *L, const luaL_Reg *functions) {
    for (; functions->name; functions++) {
        lua_getfield(L, -1, functions->name);
        lua_pushcclosure(L, functions->func, 1);
        lua_setfield(L, -2, functions->name);
    }
}

static int on_unknown_global(lua_State *L) {
    if (!lua_isstring(L, 2)) return luaL_error(L, "Second argument to luaProtectedTableError must be a string or number");
    return luaL_error(L, "Script attempted to access nonexistent global variable '%s'", lua_tostring(L, 2));
}

// Of a metatable and a value on top: `getmetatable` gives a sealed {__index = value} in its place. Pops the value.
static void hide_metatable(lua_State *L) {
    lua_newtable(L);
    lua_insert(L, -2);
    lua_setfield(L, -2, "__index");
    clua_seal(L);
    lua_setfield(L, -2, "__metatable");
}

static void add_library(lua_State *L, const struct library *library) {
    luaL_findtable(L, LUA_GLOBALSINDEX, library->name, 0);
    library->complete(L);
    clua_seal(L);
    lua_setfield(L, -2, library->name);
}

// Pushes the real table of globals, and makes its seal the environment of all that is compiled.
void clua_open_sandbox(lua_State *L) {
    static const lua_CFunction stock[] = {luaopen_base, luaopen_table, luaopen_string, luaopen_math, luaopen_bit, NULL};
    for (const lua_CFunction *open = stock; *open; open++) {
        lua_pushcfunction(L, *open);
        lua_call(L, 0, 0);
    }
    lua_newtable(L);
    int globals = lua_gettop(L);
    for (const char *const *name = base_names; *name; name++) {
        lua_getglobal(L, *name);
        lua_setfield(L, globals, *name);
    }
    clua_amend_base(L);
    clua_amend_raw_access(L);
    for (const struct library *library = libraries; library->name; library++) add_library(L, library);
    // Valkey's name for it.
    lua_getfield(L, globals, "redis");
    lua_setfield(L, globals, "server");

    lua_pushliteral(L, "");
    lua_getmetatable(L, -1);
    lua_getfield(L, globals, "string");
    hide_metatable(L);
    lua_settop(L, globals);

    lua_newtable(L);
    lua_pushcfunction(L, on_unknown_global);
    lua_setfield(L, -2, "__index");
    lua_getfield(L, -1, "__index");
    hide_metatable(L);
    lua_setmetatable(L, globals);

    lua_pushvalue(L, globals);
    clua_seal(L);
    lua_pushvalue(L, -1);
    lua_setfield(L, globals, "_G");
    lua_replace(L, LUA_GLOBALSINDEX);
}
