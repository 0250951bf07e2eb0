// Patterns have no alternatives and repeat single bytes only: so there is at most one open choice for each quantifier, and going
// back to one needs no more of the captures than which there were.
#include "pattern.h"

#include <ctype.h>

typedef struct {
    const char *at, *pattern;
} place;

typedef struct {
    const char *item, *quantifier; // in the pattern
    const char *least, *at; // in the subject: where the shortest repetition ends, and the one that is being tried
    int capture_count;
    uint32_t open_captures;
} choice;

typedef struct {
    int count;
    choice all[CLUA_DEPTH_MAX];
} choices;

static bool is_of_class(uint8_t byte, uint8_t name) {
    bool is_meant = name & 0x20; // capitals mean all others
    switch (name | 0x20) {
    case 'a': return !!isalpha(byte) == is_meant;
    case 'c': return !!iscntrl(byte) == is_meant;
    case 'd': return !!isdigit(byte) == is_meant;
    case 'l': return !!islower(byte) == is_meant;
    case 'p': return !!ispunct(byte) == is_meant;
    case 's': return !!isspace(byte) == is_meant;
    case 'u': return !!isupper(byte) == is_meant;
    case 'w': return !!isalnum(byte) == is_meant;
    case 'x': return !!isxdigit(byte) == is_meant;
    case 'z': return !byte == is_meant;
    default: return byte == name;
    }
}

static bool is_listed(uint8_t byte, const uint8_t *list, const uint8_t *end) {
    while (list < end) {
        int width = *list == '%' ? 2 : list[1] == '-' && end - list > 2 ? 3 : 1;
        if (width == 2 ? is_of_class(byte, list[1]) : list[0] <= byte && byte <= list[width - 1]) return true;
        list += width;
    }
    return false;
}

static inline bool accepts(clua_matcher *m, const char *item, const char *item_end, char byte) {
    if (*item == '%') return is_of_class((uint8_t)byte, (uint8_t)item[1]);
    if (*item != '[') return *item == byte || *item == '.';
    clua_spend(m->lua, (size_t)(item_end - item));
    bool is_negated = item[1] == '^';
    return is_listed((uint8_t)byte, (const uint8_t *)item + 1 + is_negated, (const uint8_t *)item_end - 1) != is_negated;
}

static inline const char *end_of_item(clua_matcher *m, const char *item) {
    if (*item == '%' && !item[1]) luaL_error(m->L, "malformed pattern (ends with '%%')");
    if (*item != '[') return item + (*item == '%' ? 2 : 1);
    const char *first = item + (item[1] == '^' ? 2 : 1), *at = first;
    for (; *at != ']' || at == first; at += *at == '%' && at[1] ? 2 : 1)
        if (!*at) luaL_error(m->L, "malformed pattern (missing ']')");
    clua_spend(m->lua, (size_t)(at - item));
    return at + 1;
}

static bool open_capture(clua_matcher *m, place *here) {
    if (m->capture_count == LUA_MAXCAPTURES) luaL_error(m->L, "too many captures");
    int index = m->capture_count++;
    m->captures[index].start = here->at;
    m->captures[index].end = NULL;
    if (*++here->pattern == ')') here->pattern++;
    else m->open_captures |= 1u << index;
    return true;
}

static bool close_capture(clua_matcher *m, place *here) {
    if (!m->open_captures) return luaL_error(m->L, "invalid pattern capture");
    int innermost = 31 - __builtin_clz(m->open_captures);
    m->open_captures ^= 1u << innermost;
    m->captures[innermost].end = here->at;
    here->pattern++;
    return true;
}

// %1
static bool pass_copy(clua_matcher *m, place *here) {
    int index = here->pattern[1] - '1';
    if (index < 0 || index >= m->capture_count || m->open_captures >> index & 1) return luaL_error(m->L, "invalid capture index");
    if (!m->captures[index].end) return false;
    size_t count = (size_t)(m->captures[index].end - m->captures[index].start);
    clua_spend(m->lua, count);
    if (count > (size_t)(m->end - here->at) || memcmp(here->at, m->captures[index].start, count)) return false;
    *here = (place){here->at + count, here->pattern + 2};
    return true;
}

// %b()
static bool pass_balanced(clua_matcher *m, place *here) {
    const char *pair = here->pattern + 2;
    if (!pair[0] || !pair[1]) luaL_error(m->L, "unbalanced pattern");
    if (*here->at != pair[0]) return false;
    const char *at = here->at + 1;
    ptrdiff_t depth = 1;
    for (; depth && at < m->end; at++) depth += *at == pair[1] ? -1 : *at == pair[0];
    clua_spend(m->lua, (size_t)(at - here->at));
    *here = (place){at, pair + 2};
    return !depth;
}

// %f[a-z]
static bool pass_frontier(clua_matcher *m, place *here) {
    const char *set = here->pattern + 2;
    if (*set != '[') luaL_error(m->L, "missing '[' after '%%f' in pattern");
    here->pattern = end_of_item(m, set);
    return accepts(m, set, here->pattern, *here->at) && !accepts(m, set, here->pattern, here->at > m->start ? here->at[-1] : 0);
}

static bool pass_item(clua_matcher *m, place *here, choices *open) {
    const char *item = here->pattern, *after = end_of_item(m, item), *at = here->at;
    bool has_one = at < m->end && accepts(m, item, after, *at);
    char quantifier = *after;
    if (quantifier != '*' && quantifier != '+' && quantifier != '-' && quantifier != '?') {
        *here = (place){at + 1, after};
        return has_one;
    }
    here->pattern = after + 1;
    if (!has_one) return quantifier != '+';
    if (quantifier != '-') at++;
    if (quantifier == '*' || quantifier == '+') {
        while (at < m->end && accepts(m, item, after, *at)) at++;
        clua_spend(m->lua, (size_t)(at - here->at));
    }
    if (open->count == CLUA_DEPTH_MAX) luaL_error(m->L, "pattern too complex");
    open->all[open->count++] = (choice){item, after, here->at + (quantifier == '+'), at, m->capture_count, m->open_captures};
    here->at = at;
    return true;
}

static bool advance(clua_matcher *m, place *here, choices *open) {
    char first = here->pattern[0], second = here->pattern[1];
    if (first == '(') return open_capture(m, here);
    if (first == ')') return close_capture(m, here);
    if (first == '%' && second == 'b') return pass_balanced(m, here);
    if (first == '%' && second == 'f') return pass_frontier(m, here);
    if (first == '%' && second >= '0' && second <= '9') return pass_copy(m, here);
    if (first != '$' || second) return pass_item(m, here, open);
    here->pattern++;
    return here->at == m->end;
}

static bool choose_again(clua_matcher *m, place *here, choices *open) {
    for (; open->count; open->count--) {
        choice *last = &open->all[open->count - 1];
        bool is_lazy = *last->quantifier == '-';
        if (is_lazy ? last->at == m->end || !accepts(m, last->item, last->quantifier, *last->at) : last->at == last->least)
            continue;
        last->at += is_lazy ? 1 : -1;
        m->capture_count = last->capture_count;
        m->open_captures = last->open_captures;
        *here = (place){last->at, last->quantifier + 1};
        return true;
    }
    return false;
}

const char *clua_search(clua_matcher *m, const char **from, const char *pattern, bool is_anchored) {
    choices open;
    open.count = 0;
    for (; *from <= m->end; ++*from) {
        place here = {*from, pattern};
        m->capture_count = 0;
        m->open_captures = 0;
        do {
            clua_spend(m->lua, 1);
            if (!*here.pattern) return here.at;
        } while (advance(m, &here, &open) || choose_again(m, &here, &open));
        if (is_anchored) break;
    }
    return NULL;
}
