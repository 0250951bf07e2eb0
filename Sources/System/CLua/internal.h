// What the files of this face share (docs/design/lua.md).
//
// Invariants:
// - Whatever can raise an error of Lua runs below a protected call of clua.c, and owns no memory that a long jump would lose.
// - Every loop whose length a script chooses calls `clua_spend` or `clua_check`; every recursion has a depth.
// - Once `end` is set it stays for this run, the host is not called, and all that catches errors raises again.
// - No script gets hold of a table that outlives it, only of its seal. A library keeps its own upvalues while it is cached.
#pragma once

#include <lua5.1/lauxlib.h>
#include <lua5.1/lua.h>
#include <string.h>
#include <time.h>

#include "clua.h"

enum {
    CLUA_SHA_DIGITS = 40,
    CLUA_RECENT_SCRIPTS = 64,
    CLUA_DEPTH_MAX = 1000, // of replies, JSON, MessagePack and patterns
    CLUA_NUMBER_BYTES_MAX = 32,
    CLUA_BUFFER_BYTES_KEPT = 64 << 10,
};

typedef enum { CLUA_GOES_ON, CLUA_END_HOST, CLUA_END_TIME, CLUA_END_MEMORY, CLUA_END_REPLY_SIZE, CLUA_END_REPLY_DEPTH } clua_end;

typedef struct {
    char *start;
    size_t count, capacity;
} clua_buffer;

typedef struct {
    int sparse_convert, sparse_ratio, sparse_safe, encode_depth, decode_depth, precision, keep_buffer, encode_invalid,
        decode_invalid;
} clua_json_settings;

struct torc_lua {
    lua_State *state; // NULL after a script exceeded a bound, until the next one
    lua_State *running; // `state` or a coroutine; NULL between scripts
    uint32_t milliseconds_max;
    size_t memory_bytes_max, reply_bytes_max;

    size_t used_bytes, ceiling_bytes, collect_at_bytes, bytes_after_tidying, bytes_ever, large_blocks;
    size_t compiled_count, compiled_bytes;
    uint8_t recent_shas[CLUA_RECENT_SCRIPTS][CLUA_SHA_DIGITS];
    clua_buffer reply;
    clua_buffer scratch; // of one function at a time, which calls no script meanwhile

    // The undo log of variables.c. Positions in it are never used again once it has been cleared, and 0 is none.
    uint64_t log_start;
    int log_length;
    int log_value_count;
    bool has_unsaved_variables; // those of the latest call were too many, or had a coroutine

    // Of one run.
    uint64_t savepoint;
    const torc_lua_script *script;
    torc_lua_found found; // set while a library is listed
    const char *function_name; // of the function that runs, as it was registered
    clua_end end;
    bool is_compiled; // from then on the host keeps the time
    ptrdiff_t steps_left;
    struct timespec last_tick;
    int64_t deadline_ns; // of the thread's processor time; 0 until that was read
    int resp, flags;
    bool is_collector_changed;
    uint64_t random;
    clua_json_settings json;
    char end_message[160];
};

static inline torc_lua *clua_of(lua_State *L) {
    void *lua;
    lua_getallocf(L, &lua);
    return lua;
}

// As x86 converts, on every machine: C leaves open what becomes of a number that does not fit.
static inline int64_t clua_integer(double number) { return number >= -0x1p63 && number < 0x1p63 ? (int64_t)number : INT64_MIN; }

// bounds.c
void *clua_allocate(void *lua, void *block, size_t old_size, size_t size);
void clua_begin_bounds(torc_lua *lua);
void clua_lift_bounds(torc_lua *lua);
void clua_watch(torc_lua *lua, lua_State *thread);
bool clua_has_ended(torc_lua *lua);
void clua_check(torc_lua *lua);
_Noreturn void clua_stop(torc_lua *lua, clua_end why);
torc_lua_bytes clua_end_reply(torc_lua *lua);

// A step is about the work on one byte.
enum { CLUA_STEPS_OF_VALUE = 256, CLUA_STEPS_BETWEEN_CHECKS = 16384 };
static inline void clua_spend(torc_lua *lua, size_t steps) {
    if ((lua->steps_left -= (ptrdiff_t)steps) < 0) clua_check(lua);
}

// buffer.c
void clua_grow(torc_lua *lua, clua_buffer *buffer, size_t more);
void clua_release(torc_lua *lua, clua_buffer *buffer);
int clua_push_scratch(lua_State *L);
size_t clua_format_integer(char *digits, int64_t number);
size_t clua_format_number(char *digits, double number, int precision);

// Makes it longer by `count` bytes, which the caller writes.
static inline char *clua_extend(torc_lua *lua, clua_buffer *buffer, size_t count) {
    if (count >= buffer->capacity - buffer->count) clua_grow(lua, buffer, count);
    buffer->count += count;
    return buffer->start + buffer->count - count;
}
static inline void clua_put(torc_lua *lua, const void *bytes, size_t count) {
    memcpy(clua_extend(lua, &lua->scratch, count), bytes, count);
}
static inline void clua_put_byte(torc_lua *lua, int byte) { *clua_extend(lua, &lua->scratch, 1) = (char)byte; }

// compile.c
int clua_load(lua_State *L, const char *text, size_t count, const char *name);
bool clua_push_script(lua_State *L, int cache);
void clua_keep(lua_State *L, int cache, size_t sha_digits, size_t bytes);

// library.c
void clua_open_loading(lua_State *L, int globals);
bool clua_push_library(lua_State *L, int cache, int globals);
bool clua_push_function(lua_State *L);
void clua_list_functions(lua_State *L);

// variables.c
void clua_open_variables(lua_State *L);
bool clua_save_variables(lua_State *L);

// shebang.c
int clua_read_shebang(lua_State *L, torc_lua_bytes *text);
bool clua_read_library_line(lua_State *L, torc_lua_bytes *text);
int clua_flag_named(const char *name);
bool clua_is_name(const char *name, size_t count);
static const char clua_bad_name[] =
    "Library names can only contain letters, numbers, or underscores(_) and must be at least one character long";

// to_resp.c
void clua_reply_value(lua_State *L);
void clua_reply_error(torc_lua *lua, const char *message);

// from_resp.c
void clua_push_reply(lua_State *L, torc_lua_bytes reply);
void clua_push_error(lua_State *L, const char *line, size_t count);

// sandbox.c
void clua_open_sandbox(lua_State *L);
void clua_replace(lua_State *L, const luaL_Reg *functions);
// Goes on in the function that `clua_replace` replaced, in the same frame, so that its errors name the same function and line.
static inline int clua_original(lua_State *L) { return lua_tocfunction(L, lua_upvalueindex(1))(L); }

// seal.c
void clua_seal(lua_State *L);
bool clua_unseal(lua_State *L, int index);
void clua_refuse_sealed(lua_State *L, int index);

// Each of these fills or amends the table on top of the stack.
void clua_amend_raw_access(lua_State *L);
void clua_amend_base(lua_State *L);
void clua_amend_coroutine(lua_State *L);
void clua_amend_math(lua_State *L);
void clua_amend_bit(lua_State *L);
void clua_amend_string(lua_State *L);
void clua_amend_table(lua_State *L);
void clua_fill_redis(lua_State *L);
void clua_fill_json(lua_State *L);
void clua_fill_msgpack(lua_State *L);
void clua_fill_struct(lua_State *L);

// keys.c
typedef struct {
    bool are_indices; // 1, 2, 3 and so on, perhaps with gaps; only then the others say something
    int count;
    double last;
} clua_keys;
clua_keys clua_survey_keys(lua_State *L);
int clua_count_keys(lua_State *L);

// json.c, json_encode.c, json_decode.c
enum { CLUA_JSON_OFF, CLUA_JSON_ON, CLUA_JSON_AS_NULL };
extern const clua_json_settings clua_json_defaults;
static const char clua_json_escaped[] = "\"\\/\b\f\n\r\t", clua_json_escapes[] = "\"\\/bfnrt";
static inline clua_json_settings *clua_json_settings_of(lua_State *L) { return lua_touserdata(L, lua_upvalueindex(1)); }
int clua_json_encode(lua_State *L);
int clua_json_decode(lua_State *L);

// numbers.c
void clua_seed(torc_lua *lua, uint64_t seed);
int clua_with_many_numbers(lua_State *L);
