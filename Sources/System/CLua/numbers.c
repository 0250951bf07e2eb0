// What differs from stock `math` and `bit`.
#include <math.h>

#include "bits.h"

// The generator of POSIX's `lrand48`, so that `math.randomseed` gives the numbers that it gives in Redis.
static double next_fraction(torc_lua *lua) {
    lua->random = (lua->random * 0x5deece66d + 11) & 0xffffffffffff;
    return (double)((lua->random >> 17) % INT32_MAX) / INT32_MAX;
}

// Mixed, because seeds that are close, such as times, would give first numbers that are close.
void clua_seed(torc_lua *lua, uint64_t seed) {
    seed *= 0x9e3779b97f4a7c15;
    lua->random = seed ^ seed >> 32;
}

static int set_seed(lua_State *L) {
    clua_of(L)->random = (uint64_t)(uint32_t)luaL_checkint(L, 1) << 16 | 0x330e;
    return 0;
}

static int random_number(lua_State *L) {
    double number = next_fraction(clua_of(L));
    int count = lua_gettop(L);
    if (count > 2) return luaL_error(L, "wrong number of arguments");
    if (count) {
        double least = count == 2 ? luaL_checkint(L, 1) : 1, most = luaL_checkint(L, count);
        luaL_argcheck(L, least <= most, count, "interval is empty");
        number = least + floor(number * (most - least + 1));
    }
    lua_pushnumber(L, number);
    return 1;
}

// For functions that take any number of numbers: thousands of arguments can be one string with millions of digits. They are read
// once under the clock; if there was time for that, there is nearly time for doing it again.
int clua_with_many_numbers(lua_State *L) {
    int count = lua_gettop(L);
    for (int i = 3; i <= count; i++) {
        if (lua_type(L, i) != LUA_TSTRING || lua_objlen(L, i) <= CLUA_STEPS_OF_VALUE) continue;
        lua_tonumber(L, i);
        clua_check(clua_of(L));
    }
    return clua_original(L);
}

void clua_amend_math(lua_State *L) {
    static const luaL_Reg functions[] = {
        {"random", random_number},
        {"randomseed", set_seed},
        {"min", clua_with_many_numbers},
        {"max", clua_with_many_numbers},
        {0},
    };
    clua_replace(L, functions);
}

// BitOp 1.0.2 writes outside of its buffer for a width of -2^31, which it cannot negate.
static int to_hex(lua_State *L) {
    // It takes the low 32 bits of this sum for the number.
    if ((int32_t)clua_bits_of_real(lua_tonumber(L, 2) + 0x1.8p52, 8) == INT32_MIN) {
        lua_pushinteger(L, -8);
        lua_replace(L, 2);
    }
    return clua_original(L);
}

void clua_amend_bit(lua_State *L) {
    static const luaL_Reg functions[] = {
        {"tohex", to_hex},
        {"band", clua_with_many_numbers},
        {"bor", clua_with_many_numbers},
        {"bxor", clua_with_many_numbers},
        {0},
    };
    clua_replace(L, functions);
}
