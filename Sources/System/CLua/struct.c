// The table `struct`, which Debian has not. Sizes and the default order of bytes are those of x86-64, on every machine.
#include <ctype.h>

#include "bits.h"

enum { INTEGER_BYTES_MAX = 32 };

typedef enum { SETTING, UNKNOWN, SIGNED, UNSIGNED, REAL, PADDING, COUNTED_STRING, ENDED_STRING } field_kind;

typedef struct {
    field_kind kind;
    size_t size;
} field;

typedef struct {
    lua_State *L;
    const char *at;
    bool is_big_endian;
    size_t alignment;
} format;

static format format_of(lua_State *L) { return (format){L, luaL_checkstring(L, 1), false, 1}; }

static size_t read_size(format *f, size_t otherwise) {
    const char *first = f->at;
    size_t size = 0;
    for (; isdigit((uint8_t)*f->at); f->at++)
        if ((size = size * 10 + (size_t)(*f->at - '0')) > INT_MAX) luaL_error(f->L, "integral size overflow");
    return f->at == first ? otherwise : size;
}

static field read_field(format *f) {
    clua_spend(clua_of(f->L), CLUA_STEPS_OF_VALUE);
    char letter = *f->at++;
    field_kind integer = letter >= 'a' ? SIGNED : UNSIGNED;
    switch (letter) {
    case 'b': case 'B': return (field){integer, 1};
    case 'h': case 'H': return (field){integer, 2};
    case 'l': case 'L': case 'T': return (field){integer, 8};
    case 'i': case 'I': {
        size_t size = read_size(f, 4);
        if (size > INTEGER_BYTES_MAX)
            luaL_error(f->L, "integral size %d is larger than limit of %d", (int)size, INTEGER_BYTES_MAX);
        return (field){integer, size};
    }
    case 'f': return (field){REAL, 4};
    case 'd': return (field){REAL, 8};
    case 'x': return (field){PADDING, 1};
    case 'c': return (field){COUNTED_STRING, read_size(f, 1)};
    case 's': return (field){ENDED_STRING, 0};
    case '<': case '>': f->is_big_endian = letter == '>'; break;
    case '!':
        f->alignment = read_size(f, 8);
        if (__builtin_popcountl(f->alignment) != 1) luaL_error(f->L, "alignment %d is not a power of 2", (int)f->alignment);
        break;
    case ' ': break;
    default: return (field){UNKNOWN, 0};
    }
    return (field){SETTING, 0};
}

static void refuse_letter(format *f) { luaL_argerror(f->L, 1, lua_pushfstring(f->L, "invalid format option '%c'", f->at[-1])); }

static size_t gap_before(const format *f, field next, size_t offset) {
    if (!next.size || next.kind == COUNTED_STRING) return 0;
    size_t mask = (next.size < f->alignment ? next.size : f->alignment) - 1;
    return (mask + 1 - (offset & mask)) & mask;
}

static uint64_t bits_of_integer(double number) {
    return number >= 0x1p64 ? 0 : number >= 0x1p63 ? (uint64_t)number : (uint64_t)clua_integer(number);
}

static void put_string(lua_State *L, field next, int argument) {
    size_t count;
    const char *bytes = luaL_checklstring(L, argument, &count);
    // Redis blames the next argument.
    luaL_argcheck(L, count >= next.size, argument + 1, "string too short");
    clua_put(clua_of(L), bytes, next.size ? next.size : count + (next.kind == ENDED_STRING));
}

static int pack(lua_State *L) {
    torc_lua *lua = clua_of(L);
    format f = format_of(L);
    lua_pushnil(L); // what Redis calls an argument that is missing
    lua->scratch.count = 0;
    for (int argument = 2; *f.at;) {
        if (lua->large_blocks) clua_check(lua); // a number can be a string of millions of digits
        field next = read_field(&f);
        clua_put_bits(lua, 0, gap_before(&f, next, lua->scratch.count), false);
        switch (next.kind) {
        case SETTING: break;
        case UNKNOWN: refuse_letter(&f); break;
        case SIGNED:
        case UNSIGNED: clua_put_bits(lua, bits_of_integer(luaL_checknumber(L, argument++)), next.size, f.is_big_endian); break;
        case REAL:
            clua_put_bits(lua, clua_bits_of_real(luaL_checknumber(L, argument++), next.size), next.size, f.is_big_endian);
            break;
        case PADDING: clua_put_byte(lua, 0); break;
        case COUNTED_STRING:
        case ENDED_STRING: put_string(L, next, argument++); break;
        }
    }
    return clua_push_scratch(L);
}

enum { UNPACK_ARGUMENTS = 3 };

// `c0` uses up the result before it.
static size_t pop_size(lua_State *L, size_t left) {
    if (lua_gettop(L) == UNPACK_ARGUMENTS || !lua_isnumber(L, -1)) luaL_error(L, "format 'c0' needs a previous size");
    size_t size = bits_of_integer(lua_tonumber(L, -1));
    luaL_argcheck(L, size <= left, 2, "data string too short");
    lua_pop(L, 1);
    return size;
}

// Returns how many bytes it had.
static size_t push_field(format *f, field next, const char *bytes, size_t left) {
    lua_State *L = f->L;
    size_t size = next.size;
    switch (next.kind) {
    case SETTING:
    case PADDING: break;
    case UNKNOWN: refuse_letter(f); break;
    case SIGNED: lua_pushnumber(L, (double)clua_signed(clua_read_bits(bytes, size, f->is_big_endian), size)); break;
    case UNSIGNED: lua_pushnumber(L, (double)clua_read_bits(bytes, size, f->is_big_endian)); break;
    case REAL: lua_pushnumber(L, clua_real_of_bits(clua_read_bits(bytes, size, f->is_big_endian), size)); break;
    case COUNTED_STRING:
        if (!size) size = pop_size(L, left);
        lua_pushlstring(L, bytes, size);
        break;
    case ENDED_STRING:
        if ((size = strlen(bytes) + 1) > left) luaL_error(L, "unfinished string in data");
        lua_pushlstring(L, bytes, size - 1);
        break;
    }
    return size;
}

static int unpack(lua_State *L) {
    format f = format_of(L);
    size_t count;
    const char *bytes = luaL_checklstring(L, 2, &count);
    size_t offset = (size_t)luaL_optinteger(L, 3, 1) - 1;
    luaL_argcheck(L, offset != SIZE_MAX, 3, "offset must be 1 or greater");
    lua_settop(L, UNPACK_ARGUMENTS);
    luaL_argcheck(L, offset <= count || !*f.at, 2, "data string too short");
    while (*f.at) {
        field next = read_field(&f);
        offset += gap_before(&f, next, offset);
        luaL_argcheck(L, offset <= count && next.size <= count - offset, 2, "data string too short");
        luaL_checkstack(L, 4, "too many results");
        offset += push_field(&f, next, bytes + offset, count - offset);
    }
    lua_pushinteger(L, (lua_Integer)(offset + 1));
    return lua_gettop(L) - UNPACK_ARGUMENTS;
}

static int size_of(lua_State *L) {
    size_t size = 0;
    for (format f = format_of(L); *f.at;) {
        field next = read_field(&f);
        luaL_argcheck(L, next.kind != ENDED_STRING, 1, "option 's' has no fixed size");
        luaL_argcheck(L, next.kind != COUNTED_STRING || next.size, 1, "option 'c0' has no fixed size");
        if (next.kind == UNKNOWN && !isalnum((uint8_t)f.at[-1])) refuse_letter(&f);
        size += gap_before(&f, next, size) + next.size;
    }
    lua_pushinteger(L, (lua_Integer)size);
    return 1;
}

void clua_fill_struct(lua_State *L) {
    luaL_register(L, NULL, (const luaL_Reg[]){{"pack", pack}, {"unpack", unpack}, {"size", size_of}, {0}});
}
