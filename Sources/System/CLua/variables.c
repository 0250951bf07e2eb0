// The undo log for a library's variables (docs/design/lua.md#variables-of-a-library).
//
// Stock Lua has no write barrier, so a call first saves everything that its function can reach. The log is an array of records:
// a function, the number of an upvalue and its value; or a table, its metatable and a copy of its entries.
#include "internal.h"

// Beyond these, saving would cost more than to run the call as a long command, which does not have to start again.
enum { OBJECTS_MAX = 512, VALUES_MAX = 8192 };
// Bounds the memory of the log, which has all calls of a write.
enum { LOG_VALUES_MAX = 1 << 18 };
enum { RECORD_LENGTH = 3 };

// Its address is the log's key in the registry.
static const char log_key;

// The objects that have been found lie on the stack, from the index `log` + 1 on.
typedef struct {
    torc_lua *lua;
    int log, object_count, value_count;
    const void *objects[OBJECTS_MAX];
} walk;

static int push_log(lua_State *L) {
    lua_pushlightuserdata(L, (void *)&log_key);
    lua_rawget(L, LUA_REGISTRYINDEX);
    return lua_gettop(L);
}

void clua_open_variables(lua_State *L) {
    torc_lua *lua = clua_of(L);
    lua->log_start += (uint64_t)lua->log_length + 1;
    lua->log_length = lua->log_value_count = 0;
    lua_pushlightuserdata(L, (void *)&log_key);
    lua_newtable(L);
    lua_rawset(L, LUA_REGISTRYINDEX);
}

static void truncate_log(lua_State *L, int log, int length) {
    for (torc_lua *lua = clua_of(L); lua->log_length > length; lua->log_length--) {
        lua_pushnil(L);
        lua_rawseti(L, log, lua->log_length);
    }
}

static void clear_log(lua_State *L, int log) {
    torc_lua *lua = clua_of(L);
    lua->log_start += (uint64_t)lua->log_length + 1;
    lua->log_value_count = 0;
    truncate_log(L, log, 0);
}

// Moves the three values on top to the log.
static void append(lua_State *L, walk *w) {
    for (int field = RECORD_LENGTH; field > 0; field--) lua_rawseti(L, w->log, w->lua->log_length + field);
    w->lua->log_length += RECORD_LENGTH;
}

// True for what coroutine.wrap and string.gmatch return. Other functions in C have only functions and settings as upvalues.
static bool has_hidden_state(lua_State *L, int function) {
    bool has_state = false;
    for (int number = 1; !has_state && lua_getupvalue(L, function, number); number++) {
        has_state = lua_isthread(L, -1) || lua_type(L, -1) == LUA_TNUMBER;
        lua_pop(L, 1);
    }
    return has_state;
}

// Notes the value at that index if it can change. False: it cannot be saved.
static bool find(lua_State *L, walk *w, int index) {
    int type = lua_type(L, index);
    if (type == LUA_TTHREAD) return false;
    if (type != LUA_TTABLE && type != LUA_TFUNCTION) return true;
    if (lua_iscfunction(L, index)) return !has_hidden_state(L, index);
    const void *object = lua_topointer(L, index);
    for (int i = 0; i < w->object_count; i++)
        if (w->objects[i] == object) return true;
    if (w->object_count == OBJECTS_MAX) return false;
    w->objects[w->object_count++] = object;
    luaL_checkstack(L, LUA_MINSTACK, "variables");
    lua_pushvalue(L, index);
    lua_insert(L, w->log + w->object_count);
    return true;
}

static bool save_function(lua_State *L, walk *w, int function) {
    for (int number = 1; lua_getupvalue(L, function, number); number++) {
        if (++w->value_count > VALUES_MAX || !find(L, w, -1)) return false;
        lua_pushvalue(L, function);
        lua_pushinteger(L, number);
        lua_pushvalue(L, -3);
        append(L, w);
        lua_pop(L, 1);
    }
    return true;
}

static bool save_table(lua_State *L, walk *w, int table) {
    lua_pushvalue(L, table);
    if (clua_unseal(L, lua_gettop(L))) return lua_pop(L, 1), true;
    size_t length = lua_objlen(L, table);
    if (length > (size_t)(VALUES_MAX - w->value_count)) return false;
    if (!lua_getmetatable(L, table)) lua_pushnil(L);
    if (!find(L, w, -1)) return false;
    lua_createtable(L, (int)length, 0);
    for (lua_pushnil(L); lua_next(L, table);) {
        if (++w->value_count > VALUES_MAX || !find(L, w, -1) || !find(L, w, -2)) return false;
        lua_pushvalue(L, -2);
        lua_insert(L, -2);
        lua_rawset(L, -4);
    }
    append(L, w);
    return true;
}

// Saves what the function on top can reach. False: the function must not be called, since that has failed.
bool clua_save_variables(lua_State *L) {
    torc_lua *lua = clua_of(L);
    int function = lua_gettop(L);
    walk w;
    w.lua = lua, w.log = push_log(L), w.object_count = w.value_count = 0;
    if (!lua->script->follows_own_call) clear_log(L, w.log);
    int length = lua->log_length;
    bool fits = lua->log_value_count < LOG_VALUES_MAX && find(L, &w, function);
    for (int i = 1; fits && i <= w.object_count; i++)
        fits = lua_istable(L, w.log + i) ? save_table(L, &w, w.log + i) : save_function(L, &w, w.log + i);
    lua->has_unsaved_variables = !fits;
    if (fits) {
        lua->log_value_count += w.object_count + w.value_count;
        if (lua->log_length > length) lua->savepoint = lua->log_start + (uint64_t)length;
    } else if (lua->script->must_save_variables) {
        truncate_log(L, w.log, length);
    } else {
        clear_log(L, w.log);
    }
    lua_settop(L, function);
    return fits || !lua->script->must_save_variables;
}

// The record is on top.
static void restore_table(lua_State *L) {
    int copy = lua_gettop(L), metatable = copy - 1, table = copy - 2;
    for (lua_pushnil(L); lua_next(L, table);) {
        lua_pop(L, 1);
        lua_pushvalue(L, -1);
        lua_pushnil(L);
        lua_rawset(L, table);
    }
    for (lua_pushnil(L); lua_next(L, copy);) {
        lua_pushvalue(L, -2);
        lua_insert(L, -2);
        lua_rawset(L, table);
    }
    lua_pushvalue(L, metatable);
    lua_setmetatable(L, table);
}

// Functions can share an upvalue, so the oldest record must be restored last.
static int restore(lua_State *L) {
    int length = *(int *)lua_touserdata(L, 1), log = push_log(L);
    for (int end = clua_of(L)->log_length; end > length; end -= RECORD_LENGTH) {
        for (int field = 1; field <= RECORD_LENGTH; field++) lua_rawgeti(L, log, end - RECORD_LENGTH + field);
        if (lua_istable(L, log + 1)) restore_table(L);
        else lua_setupvalue(L, log + 1, (int)lua_tointeger(L, log + 2));
        lua_settop(L, log);
    }
    truncate_log(L, log, length);
    return 0;
}

uint64_t torc_lua_savepoint(const torc_lua *lua) { return lua->savepoint; }

bool torc_lua_saves_variables(const torc_lua *lua) { return !lua->has_unsaved_variables; }

void torc_lua_restore(torc_lua *lua, uint64_t savepoint) {
    if (!lua->state || savepoint < lua->log_start || savepoint - lua->log_start >= (uint64_t)lua->log_length) return;
    int length = (int)(savepoint - lua->log_start);
    if (lua_cpcall(lua->state, restore, &length)) lua_pop(lua->state, 1);
}
