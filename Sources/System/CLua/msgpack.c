// The table `cmsgpack`, which Debian has not: MessagePack without binaries and extensions, as Redis writes and reads it.
#include "bits.h"

// First bytes. Those of the wider forms of a kind follow the narrowest one.
enum {
    FIXED_MAP = 0x80, FIXED_ARRAY = 0x90, FIXED_STRING = 0xa0, NIL = 0xc0, NO = 0xc2, YES, FLOAT = 0xca, DOUBLE,
    UNSIGNED_8 = 0xcc, SIGNED_8 = 0xd0, STRING_8 = 0xd9, ARRAY_16 = 0xdc, MAP_16 = 0xde, FIXED_NEGATIVE = 0xe0,
};
enum { PACKED_DEPTH_MAX = 16 }; // deeper tables become nil, and so cycles end

static void put_head(torc_lua *lua, int first, uint64_t bits, int byte_count) {
    clua_put_byte(lua, first);
    clua_put_bits(lua, bits, (size_t)byte_count, true);
}

// It needs 2 to the power of this many bytes.
static int width(uint64_t number) { return (number > UINT8_MAX) + (number > UINT16_MAX) + (number > UINT32_MAX); }

static void put_number(torc_lua *lua, double number) {
    int64_t whole = clua_integer(number);
    if ((double)whole != number) {
        int size = (float)number == number ? 4 : 8;
        put_head(lua, size == 4 ? FLOAT : DOUBLE, clua_bits_of_real(number, (size_t)size), size);
    } else if (whole >= -32 && whole < 128) {
        clua_put_byte(lua, (int)whole);
    } else {
        int power = width(whole < 0 ? ~(uint64_t)whole << 1 : (uint64_t)whole);
        put_head(lua, (whole < 0 ? SIGNED_8 : UNSIGNED_8) + power, (uint64_t)whole, 1 << power);
    }
}

static void put_string(torc_lua *lua, const char *bytes, size_t count) {
    if (count < 32) clua_put_byte(lua, FIXED_STRING + (int)count);
    else put_head(lua, STRING_8 + width(count), count, 1 << width(count));
    clua_put(lua, bytes, count);
}

static void put_count(torc_lua *lua, int fixed, int wide, int count) {
    if (count < 16) clua_put_byte(lua, fixed + count);
    else put_head(lua, wide + (count > UINT16_MAX), (uint64_t)count, count > UINT16_MAX ? 4 : 2);
}

static void put_value(torc_lua *lua, lua_State *L, int depth);

static void put_table(torc_lua *lua, lua_State *L, int depth) {
    luaL_checkstack(L, 6, "too many arguments");
    clua_keys keys = clua_survey_keys(L);
    if (keys.are_indices && keys.last == keys.count) {
        put_count(lua, FIXED_ARRAY, ARRAY_16, keys.count);
        for (int i = 1; i <= keys.count; i++) {
            lua_rawgeti(L, -1, i);
            put_value(lua, L, depth);
        }
        return;
    }
    put_count(lua, FIXED_MAP, MAP_16, clua_count_keys(L));
    for (lua_pushnil(L); lua_next(L, -2);) {
        lua_pushvalue(L, -2);
        put_value(lua, L, depth);
        put_value(lua, L, depth);
    }
}

// Takes it off the stack.
static void put_value(torc_lua *lua, lua_State *L, int depth) {
    clua_spend(lua, CLUA_STEPS_OF_VALUE);
    int type = lua_type(L, -1);
    if (type == LUA_TSTRING) put_string(lua, lua_tostring(L, -1), lua_objlen(L, -1));
    else if (type == LUA_TNUMBER) put_number(lua, lua_tonumber(L, -1));
    else if (type == LUA_TBOOLEAN) clua_put_byte(lua, lua_toboolean(L, -1) ? YES : NO);
    else if (type == LUA_TTABLE && depth < PACKED_DEPTH_MAX) put_table(lua, L, depth + 1);
    else clua_put_byte(lua, NIL);
    lua_pop(L, 1);
}

static int pack(lua_State *L) {
    torc_lua *lua = clua_of(L);
    luaL_argcheck(L, lua_gettop(L), 0, "MessagePack pack needs input.");
    lua->scratch.count = 0;
    for (int i = 1; i <= lua_gettop(L); i++) {
        lua_pushvalue(L, i);
        put_value(lua, L, 0);
    }
    return clua_push_scratch(L);
}

typedef struct {
    lua_State *L;
    torc_lua *lua;
    const char *at, *end;
} reader;

static const char *take(reader *from, size_t count) {
    if (count > (size_t)(from->end - from->at)) luaL_error(from->L, "Missing bytes in input.");
    from->at += count;
    return from->at - count;
}

static uint64_t take_bits(reader *from, size_t count) { return clua_read_bits(take(from, count), count, true); }
static double take_signed(reader *from, size_t count) { return (double)clua_signed(take_bits(from, count), count); }
static void push_string(reader *from, size_t count) { lua_pushlstring(from->L, take(from, count), count); }

static void push_value(reader *from, int depth);

static void push_table(reader *from, bool is_map, uint64_t count, int depth) {
    lua_State *L = from->L;
    if (depth == CLUA_DEPTH_MAX) luaL_error(L, "More than %d levels in input.", CLUA_DEPTH_MAX);
    lua_newtable(L);
    for (uint64_t i = 1; i <= count; i++) {
        push_value(from, depth + 1);
        if (is_map) {
            push_value(from, depth + 1);
            lua_rawset(L, -3);
        } else {
            lua_rawseti(L, -2, (int)i);
        }
    }
}

static void push_value(reader *from, int depth) {
    lua_State *L = from->L;
    clua_spend(from->lua, CLUA_STEPS_OF_VALUE);
    // With room for the words of an error.
    luaL_checkstack(L, 4, "too many return values at once; use unpack_one or unpack_limit instead.");
    unsigned first = (uint8_t)*take(from, 1);
    switch (first) {
    case 0 ... FIXED_MAP - 1:
    case FIXED_NEGATIVE ... 0xff: lua_pushinteger(L, (int8_t)first); break;
    case FIXED_MAP ... FIXED_STRING - 1: push_table(from, first < FIXED_ARRAY, first & 15, depth); break;
    case FIXED_STRING ... NIL - 1: push_string(from, first - FIXED_STRING); break;
    case NIL: lua_pushnil(L); break;
    case NO ... YES: lua_pushboolean(L, first == YES); break;
    case FLOAT: lua_pushnumber(L, clua_real_of_bits(take_bits(from, 4), 4)); break;
    case DOUBLE: lua_pushnumber(L, clua_real_of_bits(take_bits(from, 8), 8)); break;
    // From 2^63 on they are negative, as in Redis.
    case UNSIGNED_8 ... UNSIGNED_8 + 3: lua_pushinteger(L, (int64_t)take_bits(from, 1u << (first - UNSIGNED_8))); break;
    case SIGNED_8 ... SIGNED_8 + 3: lua_pushnumber(L, take_signed(from, 1u << (first - SIGNED_8))); break;
    case STRING_8 ... STRING_8 + 2: push_string(from, take_bits(from, 1u << (first - STRING_8))); break;
    case ARRAY_16 ... MAP_16 + 1: push_table(from, first >= MAP_16, take_bits(from, first & 1 ? 4 : 2), depth); break;
    default: luaL_error(L, "Bad data format in input.");
    }
}

// Without limit and offset: all values. Else first where the next one is, or -1.
static int unpack_some(lua_State *L, int limit, int offset) {
    size_t size;
    const char *bytes = luaL_checklstring(L, 1, &size);
    // Redis names the size for the limit.
    if (limit < 0 || offset < 0)
        return luaL_error(L, "Invalid request to unpack with offset of %d and limit of %d.", offset, (int)size);
    if ((size_t)offset > size) return luaL_error(L, "Start offset %d greater than input length %d.", offset, (int)size);
    reader from = {L, clua_of(L), bytes + offset, bytes + size};
    bool wants_all = !limit && !offset;
    int count = 0;
    for (; from.at < from.end && (wants_all || count < limit); count++) push_value(&from, 0);
    if (wants_all) return count;
    lua_pushinteger(L, from.at < from.end ? from.at - bytes : -1);
    lua_insert(L, -count - 1);
    return count + 1;
}

static int unpack(lua_State *L) { return unpack_some(L, 0, 0); }
static int unpack_one(lua_State *L) { return unpack_some(L, 1, luaL_optint(L, 2, 0)); }

static int unpack_limit(lua_State *L) {
    int limit = luaL_checkint(L, 2);
    return unpack_some(L, limit, luaL_optint(L, 3, 0));
}

void clua_fill_msgpack(lua_State *L) {
    static const luaL_Reg functions[] = {
        {"pack", pack}, {"unpack", unpack}, {"unpack_one", unpack_one}, {"unpack_limit", unpack_limit}, {0}};
    luaL_register(L, NULL, functions);
    lua_pushliteral(L, "cmsgpack");
    lua_setfield(L, -2, "_NAME");
    lua_pushliteral(L, "lua-cmsgpack 0.4.0");
    lua_setfield(L, -2, "_VERSION");
}
