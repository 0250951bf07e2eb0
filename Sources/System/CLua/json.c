// The table `cjson` and its settings. Not Debian's lua-cjson: that takes its buffers from `malloc` past all bounds, ends the
// process where it gets none, loses them at an error of Lua, and cannot be interrupted.
#include "internal.h"

const clua_json_settings clua_json_defaults = {
    .sparse_ratio = 2, .sparse_safe = 10, .encode_depth = 1000, .decode_depth = 1000, .precision = 14,
    .keep_buffer = CLUA_JSON_ON, .decode_invalid = CLUA_JSON_ON,
};

static const char *const off_on[] = {"off", "on", NULL}, *const off_on_null[] = {"off", "on", "null", NULL};

static clua_json_settings *settings(lua_State *L, int argument_count) {
    luaL_argcheck(L, lua_gettop(L) <= argument_count, argument_count + 1, "found too many arguments");
    lua_settop(L, argument_count);
    return clua_json_settings_of(L);
}

// These two set it, if the argument is there, and push it.
static int number(lua_State *L, int argument, int *setting, int least, int most) {
    int value = luaL_optint(L, argument, *setting);
    if (value < least || value > most) luaL_argerror(L, 1, lua_pushfstring(L, "expected integer between %d and %d", least, most));
    lua_pushinteger(L, *setting = value);
    return 1;
}

static int choice(lua_State *L, int *setting, const char *const *names) {
    *setting = lua_isboolean(L, 1) ? lua_toboolean(L, 1) : luaL_checkoption(L, 1, names[*setting], names);
    if (*setting == CLUA_JSON_AS_NULL) lua_pushstring(L, names[*setting]);
    else lua_pushboolean(L, *setting);
    return 1;
}

static int encode_depth(lua_State *L) { return number(L, 1, &settings(L, 1)->encode_depth, 1, INT_MAX); }
static int decode_depth(lua_State *L) { return number(L, 1, &settings(L, 1)->decode_depth, 1, INT_MAX); }
static int precision(lua_State *L) { return number(L, 1, &settings(L, 1)->precision, 1, 14); }
static int keep_buffer(lua_State *L) { return choice(L, &settings(L, 1)->keep_buffer, off_on); }
static int encode_invalid(lua_State *L) { return choice(L, &settings(L, 1)->encode_invalid, off_on_null); }
static int decode_invalid(lua_State *L) { return choice(L, &settings(L, 1)->decode_invalid, off_on); }

static int sparse_array(lua_State *L) {
    clua_json_settings *all = settings(L, 3);
    choice(L, &all->sparse_convert, off_on);
    number(L, 2, &all->sparse_ratio, 0, INT_MAX);
    number(L, 3, &all->sparse_safe, 0, INT_MAX);
    return 3;
}

static int new_library(lua_State *L);

// On top are the table and its settings, which are popped.
static void fill(lua_State *L) {
    static const luaL_Reg functions[] = {
        {"encode", clua_json_encode},
        {"decode", clua_json_decode},
        {"new", new_library},
        {"encode_sparse_array", sparse_array},
        {"encode_max_depth", encode_depth},
        {"decode_max_depth", decode_depth},
        {"encode_number_precision", precision},
        {"encode_keep_buffer", keep_buffer},
        {"encode_invalid_numbers", encode_invalid},
        {"decode_invalid_numbers", decode_invalid},
        {0},
    };
    luaL_openlib(L, NULL, functions, 1);
    lua_pushlightuserdata(L, NULL);
    lua_setfield(L, -2, "null");
    lua_pushliteral(L, "cjson");
    lua_setfield(L, -2, "_NAME");
    lua_pushliteral(L, "2.1.0");
    lua_setfield(L, -2, "_VERSION");
}

static int new_library(lua_State *L) {
    lua_newtable(L);
    *(clua_json_settings *)lua_newuserdata(L, sizeof clua_json_defaults) = clua_json_defaults;
    fill(L);
    return 1;
}

void clua_fill_json(lua_State *L) {
    lua_pushlightuserdata(L, &clua_of(L)->json);
    fill(L);
}
