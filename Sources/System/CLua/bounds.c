// The time and the memory of a script.
#include <stdio.h>
#include <stdlib.h>

#include "internal.h"

enum {
    INSTRUCTIONS_BETWEEN_CHECKS = 128,
    // One instruction can compare or copy a whole string, or search a whole table.
    INSTRUCTIONS_BETWEEN_CHECKS_WITH_LARGE_BLOCKS = 8,
    LARGE_BLOCK_BYTES = 256 << 10,
    // What the host is told of the work between two checks.
    HOST_STEPS = 32,
    HOST_STEPS_OF_BULK_WORK = 256,
    // More than the host does between two looks at its clock: comparing one long string can take longer than a whole turn.
    HOST_STEPS_WITH_LARGE_BLOCKS = 2048,
    MALLOC_OVERHEAD_BYTES = 16,
};

// The processor time takes a system call, so it is read only when the coarse clock, which takes none, has ticked.
static bool has_compiled_too_long(torc_lua *lua) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC_COARSE, &now);
    if (now.tv_nsec == lua->last_tick.tv_nsec && now.tv_sec == lua->last_tick.tv_sec) return false;
    lua->last_tick = now;
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
    int64_t ns = now.tv_sec * INT64_C(1000000000) + now.tv_nsec;
    if (!lua->deadline_ns) lua->deadline_ns = ns + lua->milliseconds_max * INT64_C(1000000);
    return ns >= lua->deadline_ns;
}

bool clua_has_ended(torc_lua *lua) {
    if (lua->end) return true;
    size_t steps = lua->large_blocks ? HOST_STEPS_WITH_LARGE_BLOCKS : lua->steps_left < 0 ? HOST_STEPS_OF_BULK_WORK : HOST_STEPS;
    lua->steps_left = CLUA_STEPS_BETWEEN_CHECKS;
    if (lua->is_compiled) {
        if (lua->script->must_end(lua->script->host, steps)) lua->end = CLUA_END_HOST;
    } else if (has_compiled_too_long(lua)) {
        lua->end = CLUA_END_TIME;
    }
    return lua->end;
}

void clua_stop(torc_lua *lua, clua_end why) {
    if (!lua->end) lua->end = why;
    lua_pushnil(lua->running);
    lua_error(lua->running);
    __builtin_unreachable();
}

// Lua 5.1 cannot collect when an allocation fails, so garbage is collected ahead of that: whenever half of the room is gone.
static void plan_collection(torc_lua *lua) {
    size_t half = (lua->ceiling_bytes - lua->used_bytes) / 2, least = lua->memory_bytes_max / 8;
    lua->collect_at_bytes = lua->used_bytes + (half > least ? half : least);
}

void clua_check(torc_lua *lua) {
    if (clua_has_ended(lua)) clua_stop(lua, lua->end);
}

static void on_instructions(lua_State *L, lua_Debug *where) {
    torc_lua *lua = clua_of(L);
    clua_check(lua);
    if (lua->used_bytes > lua->collect_at_bytes) {
        lua_gc(L, LUA_GCCOLLECT, 0);
        plan_collection(lua);
    }
    clua_watch(lua, L);
}

void clua_watch(torc_lua *lua, lua_State *thread) {
    lua->running = thread;
    int count = lua->large_blocks ? INSTRUCTIONS_BETWEEN_CHECKS_WITH_LARGE_BLOCKS : INSTRUCTIONS_BETWEEN_CHECKS;
    lua_sethook(thread, on_instructions, LUA_MASKCOUNT, count);
}

static bool may_grow(torc_lua *lua, size_t more) {
    if (!lua->running) return true;
    // The host never ends a script by a refused allocation, since the interpreter outlives that end.
    if ((lua->steps_left -= (ptrdiff_t)more) < 0 && !lua->is_compiled && clua_has_ended(lua)) return false;
    lua->bytes_ever += more;
    return more <= lua->ceiling_bytes - lua->used_bytes;
}

void *clua_allocate(void *context, void *block, size_t old_size, size_t size) {
    torc_lua *lua = context;
    size_t before = block ? old_size + MALLOC_OVERHEAD_BYTES : 0, after = size ? size + MALLOC_OVERHEAD_BYTES : 0;
    void *moved = NULL;
    if (size) {
        if (after <= before || may_grow(lua, after - before)) moved = block ? realloc(block, size) : malloc(size);
        if (!moved) {
            if (!lua->end) lua->end = CLUA_END_MEMORY;
            return NULL;
        }
    } else {
        if (!block) return NULL;
        free(block);
    }
    lua->used_bytes += after - before;
    if (old_size >= LARGE_BLOCK_BYTES) lua->large_blocks--;
    if (size >= LARGE_BLOCK_BYTES) {
        lua->large_blocks++;
        if (lua->running) lua_sethook(lua->running, on_instructions, LUA_MASKCOUNT, 1);
    }
    return moved;
}

void clua_begin_bounds(torc_lua *lua) {
    lua->end = CLUA_GOES_ON;
    lua->steps_left = CLUA_STEPS_BETWEEN_CHECKS;
    lua->is_compiled = false;
    lua->deadline_ns = 0;
    clock_gettime(CLOCK_MONOTONIC_COARSE, &lua->last_tick);
    lua->ceiling_bytes = lua->used_bytes + lua->memory_bytes_max;
    plan_collection(lua);
    clua_watch(lua, lua->state);
}

void clua_lift_bounds(torc_lua *lua) { lua->running = NULL; }

static int describe_end(torc_lua *lua) {
    const char *what = "took more than", *unit = "bytes of memory";
    size_t bound = lua->memory_bytes_max;
    switch (lua->end) {
    case CLUA_GOES_ON:
    case CLUA_END_HOST: return snprintf(lua->end_message, sizeof lua->end_message, "-ERR The script was ended\r\n");
    case CLUA_END_MEMORY: break;
    case CLUA_END_TIME:
        bound = lua->milliseconds_max, unit = "ms to compile";
        if (!lua->found) break;
        return snprintf(lua->end_message, sizeof lua->end_message,
                        "-ERR FUNCTION LOAD timeout: a library has %zu ms to compile and register its functions\r\n", bound);
    case CLUA_END_REPLY_SIZE: what = "made a reply of more than", bound = lua->reply_bytes_max, unit = "bytes"; break;
    case CLUA_END_REPLY_DEPTH: what = "made a reply of more than", bound = CLUA_DEPTH_MAX, unit = "levels"; break;
    }
    return snprintf(lua->end_message, sizeof lua->end_message,
                    "-ERR The script %s %zu %s and was ended: nothing has happened\r\n", what, bound, unit);
}

torc_lua_bytes clua_end_reply(torc_lua *lua) {
    return (torc_lua_bytes){(const uint8_t *)lua->end_message, (size_t)describe_end(lua)};
}
