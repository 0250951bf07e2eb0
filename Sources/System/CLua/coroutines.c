// Each coroutine counts its instructions anew and catches errors, so the bounds are checked at every switch.
#include "internal.h"

// Lua would panic if it were refused the room for the arguments, since the coroutine is in no protected call: it is paid for
// afterwards.
static void make_room(torc_lua *lua, lua_State *L, lua_State *thread, int count) {
    clua_lift_bounds(lua);
    bool has_room = lua_checkstack(thread, count);
    clua_watch(lua, L);
    if (lua->used_bytes > lua->ceiling_bytes) clua_stop(lua, CLUA_END_MEMORY);
    if (!has_room) luaL_error(L, "too many arguments to resume");
}

// Lua's `resume` raises errors of its own too, and `running` has to be right after those.
static int resume(lua_State *L) {
    torc_lua *lua = clua_of(L);
    lua_State *thread = lua_tothread(L, 1);
    luaL_argcheck(L, thread, 1, "coroutine expected");
    clua_check(lua);
    int count = lua_gettop(L);
    make_room(lua, L, thread, count);
    lua_pushvalue(L, lua_upvalueindex(1));
    lua_insert(L, 1);
    // One more reference, for as long as `running` points at it.
    lua_pushvalue(L, 2);
    lua_insert(L, 1);
    clua_watch(lua, thread);
    int status = lua_pcall(L, count, LUA_MULTRET, 0);
    clua_watch(lua, L);
    clua_check(lua);
    lua_remove(L, 1);
    return status ? lua_error(L) : lua_gettop(L);
}

// Its upvalues are Lua's `resume` and the coroutine.
static int resume_wrapped(lua_State *L) {
    lua_pushvalue(L, lua_upvalueindex(2));
    lua_insert(L, 1);
    int count = resume(L);
    if (lua_toboolean(L, 1)) return count - 1;
    if (lua_isstring(L, 2)) {
        luaL_where(L, 1);
        lua_pushvalue(L, 2);
        lua_concat(L, 2);
    }
    return lua_error(L);
}

// Its upvalues are Lua's `create` and `resume`.
static int wrap(lua_State *L) {
    clua_original(L);
    lua_pushvalue(L, lua_upvalueindex(2));
    lua_insert(L, -2);
    lua_pushcclosure(L, resume_wrapped, 2);
    return 1;
}

void clua_amend_coroutine(lua_State *L) {
    lua_getfield(L, -1, "create");
    lua_getfield(L, -2, "resume");
    lua_pushcclosure(L, wrap, 2);
    lua_setfield(L, -2, "wrap");
    clua_replace(L, (const luaL_Reg[]){{"resume", resume}, {0}});
}
