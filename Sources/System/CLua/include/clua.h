// Lua 5.1 with Redis's sandbox and libraries. Words go in, RESP comes out; no error of Lua crosses a frame of the caller.
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef struct torc_lua torc_lua;
typedef struct { const uint8_t *start; size_t count; } torc_lua_bytes;

// Of a script's first line, `#!lua flags=…`, or of a registered function.
enum {
    TORC_LUA_SHEBANG = 1,
    TORC_LUA_NO_WRITES = 2,
    TORC_LUA_ALLOW_OOM = 4,
    TORC_LUA_ALLOW_STALE = 8,
    TORC_LUA_NO_CLUSTER = 16,
    TORC_LUA_CROSS_SLOT = 32,
};

enum {
    TORC_LUA_RETURNED, // also where it returned an error as its value
    TORC_LUA_FAILED,   // it raised an error, did not compile, or the host ended it
    TORC_LUA_EXCEEDED, // its memory, the size of its reply, or the time to compile it
};

typedef struct {
    torc_lua_bytes text;
    const uint8_t *sha; // 40 digits in lower case
    torc_lua_bytes function; // if not empty, the text is a library, and this names the function to call
    bool follows_own_call; // the previous call of a function belongs to the same write, and may still be undone
    bool must_save_variables; // if they cannot be saved, the run fails before it calls the function
    const torc_lua_bytes *words; // KEYS, then ARGV
    size_t key_count, word_count; // the keys are among the words
    int resp; // of the client: 2 or 3
    uint64_t seed; // of math.random
    void *host;
    // redis.call: the reply in that version of RESP, valid until the next call. Nothing (count 0) ends the script, whatever it catches.
    torc_lua_bytes (*call)(void *host, const torc_lua_bytes *words, size_t count, int resp);
    // redis.acl_check_cmd: 1 or 0; -1: there is no such command.
    int (*allows)(void *host, const torc_lua_bytes *words, size_t count);
    void (*log)(void *host, int level, torc_lua_bytes line);
    // Hears of the script's work, in steps of about a hundred instructions. True ends the script, whatever it catches.
    bool (*must_end)(void *host, size_t steps);
} torc_lua_script;

// `milliseconds_max` bounds the processor time of compiling a script; how long it runs is the host's matter. NULL: no memory.
torc_lua *torc_lua_new(uint32_t milliseconds_max, size_t memory_bytes_max, size_t reply_bytes_max);
void torc_lua_limit_memory(torc_lua *lua, size_t bytes_max);
void torc_lua_free(torc_lua *lua);
size_t torc_lua_memory(const torc_lua *lua);

// Compiles it. Returns its flags, or -1 and in `error` a line such as `ERR Error compiling script…`, valid until the next use of `lua`.
int torc_lua_check(torc_lua *lua, torc_lua_bytes text, const uint8_t *sha, torc_lua_bytes *error);
// Runs it; compiled scripts are kept by `sha`, a bounded number. `reply` is RESP for the client, valid until the next use of `lua`.
int torc_lua_run(torc_lua *lua, const torc_lua_script *script, torc_lua_bytes *reply);

// The state of a library's variables before the latest call of a function; 0 if it has none, or they were not saved.
uint64_t torc_lua_savepoint(const torc_lua *lua);
// Goes back to that state. Does nothing if a call of another write has come since.
void torc_lua_restore(torc_lua *lua, uint64_t savepoint);
// False if the variables of the latest call were too many to save. The host may ask while a function runs.
bool torc_lua_saves_variables(const torc_lua *lua);

typedef struct {
    torc_lua_bytes library, name, description; // `description.start` is NULL if it has none
    int flags;
} torc_lua_function;
typedef void (*torc_lua_found)(void *host, const torc_lua_function *function);

// Loads a library, and calls `found` for each function in the order of registration. False: `error` is set as by `torc_lua_check`.
// Libraries are kept by the first 39 digits of `sha`.
bool torc_lua_list(torc_lua *lua, torc_lua_bytes text, const uint8_t *sha, void *host, torc_lua_found found, torc_lua_bytes *error);

// Writes 40 digits.
void torc_lua_sha1(torc_lua_bytes text, uint8_t *digits);
