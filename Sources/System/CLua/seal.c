// Tables that cannot be changed, which stock Lua has not. A seal is an empty table whose metatable reads from the real one and
// refuses writes; the registry maps it to the real one. The functions that go around metatables are taught about seals here and
// in tables.c.
#include "internal.h"

static const char refusal[] = "Attempt to modify a readonly table";

static int on_write(lua_State *L) { return luaL_error(L, refusal); }

// Replaces the table on top by a seal of it.
void clua_seal(lua_State *L) {
    int real = lua_gettop(L);
    lua_newtable(L);
    lua_createtable(L, 0, 2);
    lua_pushvalue(L, real);
    lua_setfield(L, -2, "__index");
    lua_pushcfunction(L, on_write);
    lua_setfield(L, -2, "__newindex");
    lua_setmetatable(L, -2);
    lua_pushvalue(L, -1);
    lua_pushvalue(L, real);
    lua_rawset(L, LUA_REGISTRYINDEX);
    lua_replace(L, real);
}

// Where a seal is at that positive index, puts the real table there, which the caller must not hand to the script.
bool clua_unseal(lua_State *L, int index) {
    if (!lua_getmetatable(L, index)) return false;
    lua_pushvalue(L, index);
    lua_rawget(L, LUA_REGISTRYINDEX);
    bool is_seal = lua_istable(L, index) && lua_istable(L, -1);
    if (is_seal) lua_replace(L, index);
    lua_pop(L, is_seal ? 1 : 2);
    return is_seal;
}

void clua_refuse_sealed(lua_State *L, int index) {
    if (!clua_unseal(L, index)) return;
    lua_pushstring(L, refusal);
    lua_error(L);
}

static int reading(lua_State *L) {
    clua_unseal(L, 1);
    return clua_original(L);
}

static int writing(lua_State *L) {
    clua_refuse_sealed(L, 1);
    return clua_original(L);
}

// Its upvalues are Lua's `next`, which is faster, and the one that knows seals.
static int pairs(lua_State *L) {
    luaL_checktype(L, 1, LUA_TTABLE);
    bool may_be_seal = lua_getmetatable(L, 1);
    lua_pushvalue(L, lua_upvalueindex(may_be_seal ? 2 : 1));
    lua_pushvalue(L, 1);
    lua_pushnil(L);
    return 3;
}

void clua_amend_raw_access(lua_State *L) {
    static const luaL_Reg functions[] = {
        {"rawget", reading}, {"next", reading}, {"getmetatable", reading}, {"rawset", writing}, {"setmetatable", writing}, {0},
    };
    clua_replace(L, functions);
    lua_getfield(L, -1, "next");
    lua_getupvalue(L, -1, 1);
    lua_insert(L, -2);
    lua_pushcclosure(L, pairs, 2);
    lua_setfield(L, -2, "pairs");
}
