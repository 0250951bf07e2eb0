// Whether a table is written as an array or as a map.
#include <math.h>

#include "internal.h"

// Of the table on top, which is unsealed. It stops at the first key that is no index.
clua_keys clua_survey_keys(lua_State *L) {
    torc_lua *lua = clua_of(L);
    clua_keys keys = {.are_indices = true};
    // A large table takes long to go through even when it has been emptied.
    if (lua->large_blocks) clua_check(lua);
    clua_unseal(L, lua_gettop(L));
    for (lua_pushnil(L); lua_next(L, -2); lua_pop(L, 1)) {
        clua_spend(lua, CLUA_STEPS_OF_VALUE);
        double key = lua_type(L, -2) == LUA_TNUMBER ? lua_tonumber(L, -2) : 0;
        if (key < 1 || key != floor(key)) {
            lua_pop(L, 2);
            return (clua_keys){0};
        }
        keys.count++;
        if (key > keys.last) keys.last = key;
    }
    return keys;
}

// Of the table on top.
int clua_count_keys(lua_State *L) {
    int count = 0;
    for (lua_pushnil(L); lua_next(L, -2); lua_pop(L, 1)) {
        clua_spend(clua_of(L), CLUA_STEPS_OF_VALUE);
        count++;
    }
    return count;
}
