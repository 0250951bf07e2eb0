// Bytes in the making. They count as the script's memory and belong to `torc_lua`, so an error loses none.
#include <math.h>
#include <stdio.h>

#include "internal.h"

void clua_grow(torc_lua *lua, clua_buffer *buffer, size_t more) {
    if (more > lua->memory_bytes_max) clua_stop(lua, CLUA_END_MEMORY);
    size_t capacity = buffer->count + buffer->count / 2 + more + 256;
    char *start = clua_allocate(lua, buffer->start, buffer->capacity, capacity);
    if (!start) clua_stop(lua, CLUA_END_MEMORY);
    buffer->start = start;
    buffer->capacity = capacity;
}

void clua_release(torc_lua *lua, clua_buffer *buffer) {
    clua_allocate(lua, buffer->start, buffer->capacity, 0);
    *buffer = (clua_buffer){0};
}

int clua_push_scratch(lua_State *L) {
    torc_lua *lua = clua_of(L);
    lua_pushlstring(L, lua->scratch.count ? lua->scratch.start : "", lua->scratch.count);
    if (lua->scratch.capacity > CLUA_BUFFER_BYTES_KEPT) clua_release(lua, &lua->scratch);
    return 1;
}

size_t clua_format_integer(char *digits, int64_t number) {
    uint64_t rest = number < 0 ? -(uint64_t)number : (uint64_t)number;
    size_t count = number < 0 ? 2 : 1;
    for (uint64_t higher = rest; higher >= 10; higher /= 10) count++;
    digits[0] = '-';
    char *at = digits + count;
    do *--at = (char)('0' + rest % 10);
    while (rest /= 10);
    return count;
}

// As `%.*g`, which is slow for the whole numbers that nearly all are.
size_t clua_format_number(char *digits, double number, int precision) {
    int64_t whole = clua_integer(number);
    if ((double)whole == number && (whole || !signbit(number))) {
        size_t count = clua_format_integer(digits, whole);
        if (count <= (size_t)precision) return count;
    }
    return (size_t)snprintf(digits, CLUA_NUMBER_BYTES_MAX, "%.*g", precision, number);
}
