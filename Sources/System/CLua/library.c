// Libraries of functions: loading one, `redis.register_function`, and finding a function.
//
// A loaded library is a table. It has its name at 0, and each function twice: by its number, and by its name in lower case.
#include <ctype.h>

#include "internal.h"

// The fields of a function.
enum { NAME = 1, CALLBACK, DESCRIPTION, FLAGS };
// The host uses the last digit of the SHA-1 for a function's flags.
enum { KEY_DIGITS = CLUA_SHA_DIGITS - 1 };

// In the registry: the globals that a library sees while it loads, and the library that is loading.
static const char loading_globals[] = "loading globals", loading_library[] = "loading library";

static int fail(lua_State *L, const char *why) {
    const char *line = lua_pushfstring(L, "ERR %s", why);
    clua_push_error(L, line, strlen(line));
    return lua_error(L);
}

static const char *push_lower_case(lua_State *L, const char *text, size_t count) {
    torc_lua *lua = clua_of(L);
    clua_spend(lua, count);
    lua->scratch.count = 0;
    for (size_t i = 0; i < count; i++) clua_put_byte(lua, tolower((unsigned char)text[i]));
    lua_pushlstring(L, count ? lua->scratch.start : "", count);
    return lua_tostring(L, -1);
}

// Pushes the string at that index in lower case.
static const char *push_lower_case_of(lua_State *L, int index) {
    size_t count;
    const char *text = lua_tolstring(L, index, &count);
    return push_lower_case(L, text, count);
}

// Of the list on top.
static int read_flags(lua_State *L) {
    int flags = 0;
    for (int i = 1; lua_rawgeti(L, -1, i), !lua_isnil(L, -1); i++) {
        int flag = lua_isstring(L, -1) ? clua_flag_named(push_lower_case_of(L, -1)) : -1;
        if (flag < 0) return fail(L, "unknown flag given");
        flags |= flag;
        lua_pop(L, 2);
    }
    lua_pop(L, 1);
    return flags;
}

// Replaces the value on top by what is kept of it, and returns its field.
static int read_named_argument(lua_State *L, const char *key) {
    if (!strcmp(key, "function_name"))
        return lua_isstring(L, -1) ? NAME : fail(L, "function_name argument given to redis.register_function must be a string");
    if (!strcmp(key, "description"))
        return lua_isstring(L, -1) ? DESCRIPTION : fail(L, "description argument given to redis.register_function must be a string");
    if (!strcmp(key, "callback"))
        return lua_isfunction(L, -1) ? CALLBACK : fail(L, "callback argument given to redis.register_function must be a function");
    if (strcmp(key, "flags")) return fail(L, "unknown argument given to redis.register_function");
    if (!lua_istable(L, -1)) return fail(L, "flags argument to redis.register_function must be a table representing function flags");
    lua_pushinteger(L, read_flags(L));
    lua_replace(L, -2);
    return FLAGS;
}

// Leaves the fields on the stack, each at its own index.
static void read_named_arguments(lua_State *L) {
    enum { ARGUMENTS = FLAGS + 1 };
    if (!lua_istable(L, 1))
        fail(L, "calling redis.register_function with a single argument is only applicable to Lua table (representing named arguments).");
    for (int field = NAME; field <= FLAGS; field++) {
        lua_pushnil(L);
        lua_insert(L, 1);
    }
    for (lua_pushnil(L); lua_next(L, ARGUMENTS);) {
        if (lua_type(L, -2) != LUA_TSTRING) fail(L, "named argument key given to redis.register_function is not a string");
        const char *key = push_lower_case_of(L, -2);
        lua_insert(L, -2);
        lua_replace(L, read_named_argument(L, key));
        lua_pop(L, 1);
    }
    if (lua_isnil(L, NAME)) fail(L, "redis.register_function must get a function name argument");
    if (lua_isnil(L, CALLBACK)) fail(L, "redis.register_function must get a callback argument");
}

static void read_arguments(lua_State *L) {
    if (lua_gettop(L) == 1) read_named_arguments(L);
    else if (lua_gettop(L) != 2) fail(L, "wrong number of arguments to redis.register_function");
    else if (!lua_isstring(L, NAME)) fail(L, "first argument to redis.register_function must be a string");
    else if (!lua_isfunction(L, CALLBACK)) fail(L, "second argument to redis.register_function must be a function");
    lua_settop(L, FLAGS);
}

static int register_function(lua_State *L) {
    enum { LIBRARY = FLAGS + 1, KEY };
    lua_getfield(L, LUA_REGISTRYINDEX, loading_library);
    if (lua_isnil(L, -1)) return fail(L, "redis.register_function can only be called on FUNCTION LOAD command");
    lua_pop(L, 1);
    read_arguments(L);
    size_t count;
    const char *name = lua_tolstring(L, NAME, &count);
    if (!clua_is_name(name, count)) return fail(L, clua_bad_name);
    lua_getfield(L, LUA_REGISTRYINDEX, loading_library);
    push_lower_case(L, name, count);
    lua_pushvalue(L, KEY);
    lua_rawget(L, LIBRARY);
    if (!lua_isnil(L, -1)) return fail(L, "Function already exists in the library");
    lua_pop(L, 1);

    lua_createtable(L, FLAGS, 0);
    for (int field = NAME; field <= FLAGS; field++) {
        lua_pushvalue(L, field);
        lua_rawseti(L, -2, field);
    }
    lua_pushvalue(L, -1);
    lua_rawseti(L, LIBRARY, (int)lua_objlen(L, LIBRARY) + 1);
    lua_rawset(L, LIBRARY);
    return 0;
}

// Makes the globals for loading: only `redis` and `server`, without what reaches data. An unknown name fails as among `globals`.
void clua_open_loading(lua_State *L, int globals) {
    static const char *const shared[] = {
        "log", "LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING", "REDIS_VERSION", "REDIS_VERSION_NUM", NULL,
    };
    lua_newtable(L);
    lua_getmetatable(L, globals);
    lua_setmetatable(L, -2);
    lua_newtable(L);
    lua_getfield(L, globals, "redis");
    for (const char *const *name = shared; *name; name++) {
        lua_getfield(L, -1, *name);
        lua_setfield(L, -3, *name);
    }
    lua_pop(L, 1);
    lua_pushcfunction(L, register_function);
    lua_setfield(L, -2, "register_function");
    lua_getmetatable(L, globals);
    lua_setmetatable(L, -2);
    clua_seal(L);
    lua_pushvalue(L, -1);
    lua_setfield(L, -3, "server");
    lua_setfield(L, -2, "redis");
    lua_setfield(L, LUA_REGISTRYINDEX, loading_globals);
}

// Gives the chunk on top an environment of its own, which no script can reach. Pushes that environment's metatable.
static void push_environment(lua_State *L) {
    lua_createtable(L, 0, 2);
    lua_getfield(L, LUA_REGISTRYINDEX, loading_globals);
    lua_setfield(L, -2, "__index");
    luaL_getmetafield(L, LUA_GLOBALSINDEX, "__newindex");
    lua_setfield(L, -2, "__newindex");
    lua_newtable(L);
    lua_pushvalue(L, -2);
    lua_setmetatable(L, -2);
    lua_setfenv(L, -3);
}

// Runs the chunk on top, which fills the library beneath it, and pops the chunk. False: an error is pushed.
static bool fill(lua_State *L, int globals) {
    int library = lua_gettop(L) - 1;
    push_environment(L);
    lua_insert(L, -2);
    lua_pushvalue(L, library);
    lua_setfield(L, LUA_REGISTRYINDEX, loading_library);
    int status = lua_pcall(L, 0, 0, 0);
    lua_pushnil(L);
    lua_setfield(L, LUA_REGISTRYINDEX, loading_library);
    clua_check(clua_of(L));
    if (status) {
        bool has_code = lua_istable(L, -1);
        if (has_code) lua_getfield(L, -1, "err");
        const char *message = lua_isstring(L, -1) ? lua_tostring(L, -1) : "unknown error";
        lua_pushfstring(L, "ERR Error registering functions: %s%s", has_code ? "" : "ERR ", message);
        return false;
    }
    lua_pushvalue(L, globals);
    lua_setfield(L, -2, "__index");
    lua_settop(L, library);
    if (lua_objlen(L, library)) return true;
    lua_pushliteral(L, "ERR No functions registered");
    return false;
}

// Pushes the library of the present text; or pushes why there is none, and returns false.
bool clua_push_library(lua_State *L, int cache, int globals) {
    torc_lua *lua = clua_of(L);
    lua_pushlstring(L, (const char *)lua->script->sha, KEY_DIGITS);
    lua_rawget(L, cache);
    if (!lua_isnil(L, -1)) return true;
    lua_pop(L, 1);

    size_t before = lua->bytes_ever;
    torc_lua_bytes text = lua->script->text;
    lua_newtable(L);
    if (!clua_read_library_line(L, &text)) return false;
    lua_rawseti(L, -2, 0);
    if (clua_load(L, (const char *)text.start, text.count, "@user_function")) {
        lua_pushfstring(L, "ERR Error compiling function: %s", lua_tostring(L, -1));
        return false;
    }
    if (!fill(L, globals)) return false;
    clua_keep(L, cache, KEY_DIGITS, lua->bytes_ever - before + text.count);
    return true;
}

// Pushes the function that is called, from the library on top, which must stay on the stack. False: an error is pushed.
bool clua_push_function(lua_State *L) {
    torc_lua *lua = clua_of(L);
    push_lower_case(L, (const char *)lua->script->function.start, lua->script->function.count);
    lua_rawget(L, -2);
    if (lua_isnil(L, -1)) {
        lua_pushliteral(L, "ERR Function not found");
        return false;
    }
    lua_rawgeti(L, -1, NAME);
    lua->function_name = lua_tostring(L, -1);
    lua_rawgeti(L, -2, CALLBACK);
    return true;
}

static torc_lua_bytes bytes_at(lua_State *L, int index) {
    torc_lua_bytes bytes;
    bytes.start = (const uint8_t *)lua_tolstring(L, index, &bytes.count);
    return bytes;
}

// Tells the host of each function of the library on top.
void clua_list_functions(lua_State *L) {
    torc_lua *lua = clua_of(L);
    int library = lua_gettop(L), count = (int)lua_objlen(L, library);
    lua_rawgeti(L, library, 0);
    for (int i = 1; i <= count; i++) {
        lua_rawgeti(L, library, i);
        int fields = lua_gettop(L);
        for (int field = NAME; field <= FLAGS; field++) lua_rawgeti(L, fields, field);
        torc_lua_function function = {
            bytes_at(L, library + 1), bytes_at(L, fields + NAME), bytes_at(L, fields + DESCRIPTION),
            (int)lua_tointeger(L, fields + FLAGS),
        };
        lua->found(lua->script->host, &function);
        lua_settop(L, library + 1);
    }
}
