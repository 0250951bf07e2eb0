// The functions of `string` whose time is not bounded by the memory that they take.
#define _GNU_SOURCE // memmem
#include "pattern.h"

static void begin(clua_matcher *m, lua_State *L, int subject) {
    size_t count;
    m->L = L;
    m->lua = clua_of(L);
    m->start = luaL_checklstring(L, subject, &count);
    m->end = m->start + count;
}

// Where there are none, the whole match is the first.
static void push_capture(clua_matcher *m, int index, const char *start, const char *end) {
    if (index < m->capture_count) {
        if (m->open_captures >> index & 1) luaL_error(m->L, "unfinished capture");
        start = m->captures[index].start;
        end = m->captures[index].end;
    } else if (index) {
        luaL_error(m->L, "invalid capture index");
    }
    clua_spend(m->lua, CLUA_STEPS_OF_VALUE + (end ? (size_t)(end - start) : 0));
    if (end) lua_pushlstring(m->L, start, (size_t)(end - start));
    else lua_pushinteger(m->L, start - m->start + 1);
}

static int push_captures(clua_matcher *m, const char *start, const char *end) {
    int count = m->capture_count ? m->capture_count : 1;
    luaL_checkstack(m->L, count, "too many captures");
    for (int i = 0; i < count; i++) push_capture(m, i, start, end);
    return count;
}

static const char *first_place(clua_matcher *m) {
    ptrdiff_t position = luaL_optinteger(m->L, 3, 1), count = m->end - m->start,
              offset = position < 0 ? count + position : position - 1;
    return m->start + (offset < 0 ? 0 : offset > count ? count : offset);
}

static const char *search(clua_matcher *m, const char **from, const char *pattern) {
    return clua_search(m, from, pattern + (*pattern == '^'), *pattern == '^');
}

static int not_found(lua_State *L) {
    lua_pushnil(L);
    return 1;
}

static int find(lua_State *L) {
    clua_matcher m;
    begin(&m, L, 1);
    size_t count;
    const char *pattern = luaL_checklstring(L, 2, &count), *start = first_place(&m), *end;
    if (lua_toboolean(L, 4) || !strpbrk(pattern, "$%(*+-.?[^")) {
        clua_spend(m.lua, (size_t)(m.end - start));
        start = memmem(start, (size_t)(m.end - start), pattern, count);
        end = start ? start + count : NULL;
        m.capture_count = 0;
    } else {
        end = search(&m, &start, pattern);
    }
    if (!end) return not_found(L);
    lua_pushinteger(L, start - m.start + 1);
    lua_pushinteger(L, end - m.start);
    return m.capture_count ? 2 + push_captures(&m, start, end) : 2;
}

static int match(lua_State *L) {
    clua_matcher m;
    begin(&m, L, 1);
    const char *pattern = luaL_checkstring(L, 2), *start = first_place(&m), *end = search(&m, &start, pattern);
    return end ? push_captures(&m, start, end) : not_found(L);
}

static int next_match(lua_State *L) {
    enum { SUBJECT = lua_upvalueindex(1), PATTERN = lua_upvalueindex(2), OFFSET = lua_upvalueindex(3) };
    clua_matcher m;
    begin(&m, L, SUBJECT);
    const char *start = m.start + lua_tointeger(L, OFFSET), *end = clua_search(&m, &start, lua_tostring(L, PATTERN), false);
    if (!end) return 0;
    lua_pushinteger(L, end - m.start + (end == start));
    lua_replace(L, OFFSET);
    return push_captures(&m, start, end);
}

static int all_matches(lua_State *L) {
    for (int i = 1; i <= 2; i++) luaL_checkstring(L, i);
    lua_settop(L, 2);
    lua_pushinteger(L, 0);
    lua_pushcclosure(L, next_match, 3);
    return 1;
}

static void add(clua_matcher *m, luaL_Buffer *result, const char *start, const char *end) {
    clua_spend(m->lua, (size_t)(end - start));
    luaL_addlstring(result, start, (size_t)(end - start));
}

static void add_template(clua_matcher *m, luaL_Buffer *result, const char *start, const char *end) {
    size_t count;
    const char *template = lua_tolstring(m->L, 3, &count);
    clua_spend(m->lua, count);
    for (const char *at = template; at < template + count; at++) {
        // A % at the end stands for the zero after the string, as in Lua 5.1.
        bool is_capture = *at == '%' && *++at >= '0' && *at <= '9';
        if (!is_capture) {
            luaL_addchar(result, *at);
        } else if (*at == '0') {
            add(m, result, start, end);
        } else {
            push_capture(m, *at - '1', start, end);
            luaL_addvalue(result);
        }
    }
}

static void add_computed(clua_matcher *m, luaL_Buffer *result, const char *start, const char *end) {
    lua_State *L = m->L;
    // The function may be one of C, in which no hook runs.
    clua_check(m->lua);
    if (lua_istable(L, 3)) {
        push_capture(m, 0, start, end);
        lua_gettable(L, 3);
    } else {
        lua_pushvalue(L, 3);
        lua_call(L, push_captures(m, start, end), 1);
    }
    if (lua_isstring(L, -1)) {
        luaL_addvalue(result);
        return;
    }
    if (lua_toboolean(L, -1)) luaL_error(L, "invalid replacement value (a %s)", luaL_typename(L, -1));
    lua_pop(L, 1);
    add(m, result, start, end);
}

static int substitute(lua_State *L) {
    clua_matcher m;
    begin(&m, L, 1);
    const char *pattern = luaL_checkstring(L, 2), *copied = m.start, *start = m.start, *end;
    int count = 0, count_max = luaL_optint(L, 4, INT_MAX);
    if (*pattern == '^' && count_max > 1) count_max = 1;
    bool is_template = lua_isstring(L, 3);
    luaL_argcheck(L, is_template || lua_istable(L, 3) || lua_isfunction(L, 3), 3, "string/function/table expected");
    luaL_Buffer result;
    luaL_buffinit(L, &result);
    for (; count < count_max && (end = search(&m, &start, pattern)); count++) {
        add(&m, &result, copied, start);
        (is_template ? add_template : add_computed)(&m, &result, start, end);
        copied = end;
        start = end + (end == start);
    }
    add(&m, &result, copied, m.end);
    luaL_pushresult(&result);
    lua_pushinteger(L, count);
    return 2;
}

static int repeat(lua_State *L) {
    torc_lua *lua = clua_of(L);
    size_t count;
    const char *part = luaL_checklstring(L, 1, &count);
    int times = luaL_checkint(L, 2);
    size_t total = times > 0 ? count * (size_t)times : 0;
    lua->scratch.count = 0;
    char *whole = clua_extend(lua, &lua->scratch, total);
    if (total) memcpy(whole, part, count);
    for (size_t done = count; done < total; done *= 2) memcpy(whole + done, whole, done < total - done ? done : total - done);
    return clua_push_scratch(L);
}

void clua_amend_string(lua_State *L) {
    static const luaL_Reg functions[] = {
        {"find", find}, {"match", match}, {"gmatch", all_matches}, {"gfind", all_matches}, {"gsub", substitute}, {"rep", repeat},
        {"char", clua_with_many_numbers}, {"format", clua_with_many_numbers}, {0},
    };
    clua_replace(L, functions);
}
