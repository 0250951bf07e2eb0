// The life of the interpreter and of one run: all protected calls from outside are here.
#include <stdlib.h>

#include "internal.h"

// Between scripts these functions are on the stack: to call them allocates nothing, and so cannot fail outside of the protection.
enum { ON_ERROR = 1, RUN, CHECK, COLLECT };
// Their upvalues.
enum { GLOBALS = 1, CACHE, KEYS_NAME, ARGV_NAME };
enum { GARBAGE_BYTES_MAX = 2 << 20, HELD_BYTES_MAX = 64 << 20 };

static const char *push_message(lua_State *L) {
    if (lua_istable(L, 1)) {
        lua_pushliteral(L, "err");
        lua_rawget(L, 1);
        return lua_isstring(L, -1) ? lua_tostring(L, -1) : "ERR unknown error";
    }
    lua_getglobal(L, "tostring");
    lua_pushvalue(L, 1);
    lua_call(L, 1, 1);
    return lua_pushfstring(L, "ERR %s", lua_tostring(L, -1));
}

static bool find_line(lua_State *L, lua_Debug *where) {
    for (int level = 1; lua_getstack(L, level, where); level++)
        if (lua_getinfo(L, "Sl", where) && where->what[0] != 'C') return true;
    return false;
}

// Writes the reply while the stack still says where it happened.
static int on_error(lua_State *L) {
    torc_lua *lua = clua_of(L);
    if (lua->end) return 1;
    const char *message = push_message(L);
    lua_Debug where;
    if (find_line(L, &where)) {
        if (lua->function_name) lua_pushstring(L, lua->function_name);
        else lua_pushlstring(L, (const char *)lua->script->sha, CLUA_SHA_DIGITS);
        message = lua_pushfstring(L, "%s script: %s, on %s:%d.", message, lua_tostring(L, -1), where.source, where.currentline);
    }
    lua->reply.count = 0;
    clua_reply_error(lua, message);
    lua_settop(L, 1);
    return 1;
}

static void push_words(lua_State *L, const torc_lua_bytes *words, size_t from, size_t to) {
    torc_lua *lua = clua_of(L);
    lua_createtable(L, (int)(to - from), 0);
    for (size_t i = from; i < to; i++) {
        clua_spend(lua, CLUA_STEPS_OF_VALUE);
        lua_pushlstring(L, words[i].count ? (const char *)words[i].start : "", words[i].count);
        lua_rawseti(L, -2, (int)(i - from + 1));
    }
}

static void set_words(lua_State *L, int name, const torc_lua_bytes *words, size_t from, size_t to) {
    lua_pushvalue(L, lua_upvalueindex(name));
    push_words(L, words, from, to);
    lua_rawset(L, lua_upvalueindex(GLOBALS));
}

static int refuse(lua_State *L) {
    torc_lua *lua = clua_of(L);
    lua->flags = -1;
    lua->reply.count = 0;
    clua_reply_error(lua, lua_tostring(L, -1));
    return 0;
}

static bool push_library(lua_State *L) { return clua_push_library(L, lua_upvalueindex(CACHE), lua_upvalueindex(GLOBALS)); }

// A function gets its keys and arguments as parameters, and must not see those of the script before it.
static int run_function(lua_State *L) {
    const torc_lua_script *script = clua_of(L)->script;
    if (!push_library(L) || !clua_push_function(L)) return refuse(L);
    clua_of(L)->is_compiled = true;
    if (!clua_save_variables(L)) return lua_pushliteral(L, "ERR the variables of the library cannot be saved"), refuse(L);
    for (int name = KEYS_NAME; name <= ARGV_NAME; name++) {
        lua_pushvalue(L, lua_upvalueindex(name));
        lua_pushnil(L);
        lua_rawset(L, lua_upvalueindex(GLOBALS));
    }
    push_words(L, script->words, 0, script->key_count);
    push_words(L, script->words, script->key_count, script->word_count);
    lua_call(L, 2, 1);
    clua_reply_value(L);
    return 0;
}

static int run(lua_State *L) {
    const torc_lua_script *script = clua_of(L)->script;
    if (script->function.count) return run_function(L);
    if (!clua_push_script(L, lua_upvalueindex(CACHE))) return refuse(L);
    clua_of(L)->is_compiled = true;
    set_words(L, KEYS_NAME, script->words, 0, script->key_count);
    set_words(L, ARGV_NAME, script->words, script->key_count, script->word_count);
    lua_call(L, 0, 1);
    clua_reply_value(L);
    return 0;
}

static int check(lua_State *L) {
    if (!clua_of(L)->found) return clua_push_script(L, lua_upvalueindex(CACHE)) ? 0 : refuse(L);
    if (!push_library(L)) return refuse(L);
    clua_list_functions(L);
    return 0;
}

static int collect(lua_State *L) {
    set_words(L, KEYS_NAME, NULL, 0, 0);
    set_words(L, ARGV_NAME, NULL, 0, 0);
    lua_gc(L, LUA_GCSETPAUSE, LUAI_GCPAUSE);
    lua_gc(L, LUA_GCSETSTEPMUL, LUAI_GCMUL);
    // Each collection only halves Lua's own buffer, stack and table of strings.
    torc_lua *lua = clua_of(L);
    // The undo log holds on to former values, which must not count against the bound.
    if (lua->used_bytes > HELD_BYTES_MAX) clua_open_variables(L);
    do {
        lua->bytes_after_tidying = lua->used_bytes;
        lua_gc(L, LUA_GCCOLLECT, 0);
    } while (lua->used_bytes + CLUA_BUFFER_BYTES_KEPT < lua->bytes_after_tidying);
    return 0;
}

// Lua makes these outside of any protection, and would panic if it were refused their memory. Strings that exist need none.
static void keep_messages(lua_State *L) {
    static const char *const messages[] = {"error in error handling", "C stack overflow", "cannot resume non-suspended coroutine",
                                           NULL};
    for (const char *const *message = messages; *message; message++) {
        lua_pushboolean(L, true);
        lua_setfield(L, LUA_REGISTRYINDEX, *message);
    }
}

static int furnish(lua_State *L) {
    static const lua_CFunction functions[] = {[ON_ERROR] = on_error, [RUN] = run, [CHECK] = check, [COLLECT] = collect};
    lua_settop(L, 0);
    keep_messages(L);
    clua_open_sandbox(L);
    clua_open_loading(L, GLOBALS);
    clua_open_variables(L);
    lua_newtable(L);
    lua_pushliteral(L, "KEYS");
    lua_pushliteral(L, "ARGV");
    for (int function = ON_ERROR; function <= COLLECT; function++) {
        for (int upvalue = GLOBALS; upvalue <= ARGV_NAME; upvalue++) lua_pushvalue(L, upvalue);
        lua_pushcclosure(L, functions[function], ARGV_NAME);
        lua_rawseti(L, LUA_REGISTRYINDEX, function);
    }
    return 0;
}

static void close_state(torc_lua *lua) {
    if (lua->state) lua_close(lua->state);
    lua->state = NULL;
    lua->compiled_count = lua->compiled_bytes = 0;
    clua_release(lua, &lua->scratch);
}

static bool open_state(torc_lua *lua) {
    lua->state = lua_newstate(clua_allocate, lua);
    if (!lua->state || lua_cpcall(lua->state, furnish, NULL)) {
        close_state(lua);
        lua->end = CLUA_END_MEMORY;
        return false;
    }
    for (int function = ON_ERROR; function <= COLLECT; function++) lua_rawgeti(lua->state, LUA_REGISTRYINDEX, function);
    lua->bytes_after_tidying = lua->used_bytes;
    return true;
}

static void tidy(torc_lua *lua) {
    if (lua->scratch.capacity > CLUA_BUFFER_BYTES_KEPT) clua_release(lua, &lua->scratch);
    if (!lua->is_collector_changed && lua->used_bytes <= lua->bytes_after_tidying + GARBAGE_BYTES_MAX) return;
    lua->is_collector_changed = false;
    lua_pushvalue(lua->state, COLLECT);
    // What libraries hold on to between calls is bounded too.
    if (lua_pcall(lua->state, 0, 0, 0) || lua->used_bytes > HELD_BYTES_MAX) close_state(lua);
}

// The state goes with the script: that frees all at once, and nothing relies on how Lua got over a refused allocation.
static int give_up(torc_lua *lua, torc_lua_bytes *reply) {
    close_state(lua);
    clua_release(lua, &lua->reply);
    *reply = clua_end_reply(lua);
    return TORC_LUA_EXCEEDED;
}

static int perform(torc_lua *lua, int function, const torc_lua_script *script, torc_lua_bytes *reply) {
    static const uint8_t handler_failed[] = "-ERR Error running script: error in error handling\r\n";
    if (lua->reply.capacity > CLUA_BUFFER_BYTES_KEPT) clua_release(lua, &lua->reply);
    if (!lua->state && !open_state(lua)) return give_up(lua, reply);
    lua->script = script;
    lua->function_name = NULL;
    lua->flags = 0;
    clua_begin_bounds(lua);
    lua_pushvalue(lua->state, function);
    int status = lua_pcall(lua->state, 0, 0, ON_ERROR);
    clua_lift_bounds(lua);
    if (lua->end && lua->end != CLUA_END_HOST) return give_up(lua, reply);

    if (status) lua_settop(lua->state, COLLECT);
    if (lua->end) *reply = clua_end_reply(lua);
    else if (status && status != LUA_ERRRUN) *reply = (torc_lua_bytes){handler_failed, sizeof handler_failed - 1};
    else *reply = (torc_lua_bytes){(const uint8_t *)lua->reply.start, lua->reply.count};
    tidy(lua);
    return status || lua->flags < 0 ? TORC_LUA_FAILED : TORC_LUA_RETURNED;
}

int torc_lua_run(torc_lua *lua, const torc_lua_script *script, torc_lua_bytes *reply) {
    lua->resp = 2;
    lua->savepoint = 0;
    lua->has_unsaved_variables = false;
    lua->json = clua_json_defaults;
    clua_seed(lua, script->seed);
    return perform(lua, RUN, script, reply);
}

static bool perform_check(torc_lua *lua, const torc_lua_script *script, torc_lua_bytes *error) {
    torc_lua_bytes reply;
    if (perform(lua, CHECK, script, &reply) == TORC_LUA_RETURNED) return true;
    *error = (torc_lua_bytes){reply.start + strlen("-"), reply.count - strlen("-\r\n")};
    return false;
}

int torc_lua_check(torc_lua *lua, torc_lua_bytes text, const uint8_t *sha, torc_lua_bytes *error) {
    return perform_check(lua, &(torc_lua_script){.text = text, .sha = sha}, error) ? lua->flags : -1;
}

bool torc_lua_list(torc_lua *lua, torc_lua_bytes text, const uint8_t *sha, void *host, torc_lua_found found, torc_lua_bytes *error) {
    lua->found = found;
    bool is_loaded = perform_check(lua, &(torc_lua_script){.text = text, .sha = sha, .host = host}, error);
    lua->found = NULL;
    return is_loaded;
}

// Lua's lexer and libraries count bytes in `int`.
void torc_lua_limit_memory(torc_lua *lua, size_t bytes_max) { lua->memory_bytes_max = bytes_max < INT_MAX ? bytes_max : INT_MAX; }

torc_lua *torc_lua_new(uint32_t milliseconds_max, size_t memory_bytes_max, size_t reply_bytes_max) {
    torc_lua *lua = calloc(1, sizeof *lua);
    if (!lua) return NULL;
    lua->milliseconds_max = milliseconds_max;
    torc_lua_limit_memory(lua, memory_bytes_max);
    lua->reply_bytes_max = reply_bytes_max;
    if (open_state(lua)) return lua;
    free(lua);
    return NULL;
}

void torc_lua_free(torc_lua *lua) {
    if (!lua) return;
    close_state(lua);
    clua_release(lua, &lua->reply);
    free(lua);
}

size_t torc_lua_memory(const torc_lua *lua) { return lua->used_bytes; }
