// The table `redis`.
// OpenSSL 3 deprecates SHA1_Init in favour of EVP, which allocates and can fail. This hash only names scripts.
#define OPENSSL_API_COMPAT 10101
#include <openssl/sha.h>

#include "cdecimal.h"
#include "internal.h"

static const char no_words[] = "ERR Please specify at least one argument for this redis lib call";
static const char wrong_words[] = "ERR Lua redis lib command arguments must be strings or integers";
static const char wrong_arguments[] = "ERR wrong number or type of arguments";

static int return_error(lua_State *L, const char *line) {
    clua_push_error(L, line, strlen(line));
    return 1;
}

static int raise_error(lua_State *L, const char *line) {
    return_error(L, line);
    return lua_error(L);
}

// The arguments, in the scratch buffer. NULL: one is neither string nor number.
static const torc_lua_bytes *gather_words(torc_lua *lua, lua_State *L, int count) {
    lua->scratch.count = 0;
    torc_lua_bytes *words = (void *)clua_extend(lua, &lua->scratch, (size_t)count * (sizeof *words + CLUA_NUMBER_BYTES_MAX));
    char *digits = (char *)(words + count);
    for (int i = 0; i < count; i++) {
        if (lua_type(L, i + 1) == LUA_TNUMBER) {
            // Lua's own conversion keeps only 14 digits. Adding 0 turns -0 into 0.
            words[i] = (torc_lua_bytes){(uint8_t *)digits, (size_t)torc_double_format(lua_tonumber(L, i + 1) + 0.0, digits)};
            digits += CLUA_NUMBER_BYTES_MAX;
        } else if (!(words[i].start = (const uint8_t *)lua_tolstring(L, i + 1, &words[i].count))) {
            return NULL;
        }
    }
    return words;
}

// Pushes the reply. False: it is an error.
static bool command(lua_State *L) {
    torc_lua *lua = clua_of(L);
    int count = lua_gettop(L);
    const torc_lua_bytes *words = gather_words(lua, L, count);
    if (!count || !words) {
        return_error(L, count ? wrong_words : no_words);
        return false;
    }
    torc_lua_bytes reply = lua->script->call(lua->script->host, words, (size_t)count, lua->resp);
    if (!reply.count) clua_stop(lua, CLUA_END_HOST);
    clua_check(lua);
    // The arguments may have filled the stack.
    lua_settop(L, 0);
    clua_push_reply(L, reply);
    return reply.start[0] != '-';
}

static int call(lua_State *L) { return command(L) ? 1 : lua_error(L); }

static int protected_call(lua_State *L) {
    command(L);
    return 1;
}

static int error_reply(lua_State *L) {
    if (lua_gettop(L) != 1 || lua_type(L, 1) != LUA_TSTRING) return return_error(L, wrong_arguments);
    const char *line = lua_tostring(L, 1);
    return return_error(L, line + (*line == '-'));
}

static int status_reply(lua_State *L) {
    if (lua_gettop(L) != 1 || lua_type(L, 1) != LUA_TSTRING) return return_error(L, wrong_arguments);
    lua_createtable(L, 0, 1);
    lua_pushvalue(L, 1);
    lua_setfield(L, -2, "ok");
    return 1;
}

static int log_line(lua_State *L) {
    torc_lua *lua = clua_of(L);
    if (lua_gettop(L) < 2) return raise_error(L, "ERR redis.log() requires two arguments or more.");
    if (!lua_isnumber(L, 1)) return raise_error(L, "ERR First argument must be a number (log level).");
    int64_t level = clua_integer(lua_tonumber(L, 1));
    if (level < 0 || level > 3) return raise_error(L, "ERR Invalid debug level.");
    lua->scratch.count = 0;
    for (int i = 2; i <= lua_gettop(L); i++) {
        size_t count;
        const char *part = lua_tolstring(L, i, &count);
        if (!part) continue;
        if (i > 2) clua_put_byte(lua, ' ');
        clua_put(lua, part, count);
    }
    torc_lua_bytes line = {(const uint8_t *)(lua->scratch.count ? lua->scratch.start : ""), lua->scratch.count};
    if (lua->script->log) lua->script->log(lua->script->host, (int)level, line);
    clua_check(lua);
    return 0;
}

void torc_lua_sha1(torc_lua_bytes text, uint8_t *digits) {
    uint8_t digest[SHA_DIGEST_LENGTH];
    SHA_CTX context;
    SHA1_Init(&context);
    SHA1_Update(&context, text.start, text.count);
    SHA1_Final(digest, &context);
    for (int i = 0; i < SHA_DIGEST_LENGTH; i++) {
        digits[2 * i] = (uint8_t)"0123456789abcdef"[digest[i] >> 4];
        digits[2 * i + 1] = (uint8_t)"0123456789abcdef"[digest[i] & 15];
    }
}

static int sha1hex(lua_State *L) {
    if (lua_gettop(L) != 1) return raise_error(L, "ERR wrong number of arguments");
    torc_lua_bytes text;
    text.start = (const uint8_t *)lua_tolstring(L, 1, &text.count);
    uint8_t digits[CLUA_SHA_DIGITS];
    torc_lua_sha1(text, digits);
    clua_spend(clua_of(L), text.count);
    lua_pushlstring(L, (const char *)digits, sizeof digits);
    return 1;
}

static int setresp(lua_State *L) {
    if (lua_gettop(L) != 1) return raise_error(L, "ERR redis.setresp() requires one argument.");
    int64_t resp = clua_integer(lua_tonumber(L, 1));
    if (resp != 2 && resp != 3) return raise_error(L, "ERR RESP version must be 2 or 3.");
    clua_of(L)->resp = (int)resp;
    return 0;
}

// It changes nothing: copies that differ are what Torc is there to prevent.
static int set_repl(lua_State *L) {
    if (lua_gettop(L) != 1) return raise_error(L, "ERR redis.set_repl() requires one argument.");
    if (clua_integer(lua_tonumber(L, 1)) & ~3)
        return raise_error(L, "ERR Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
    return 0;
}

static int yes(lua_State *L) {
    lua_pushboolean(L, true);
    return 1;
}

static int no(lua_State *L) {
    lua_pushboolean(L, false);
    return 1;
}

static int nothing(lua_State *L) { return 0; }

static int acl_check_cmd(lua_State *L) {
    torc_lua *lua = clua_of(L);
    int count = lua_gettop(L);
    const torc_lua_bytes *words = gather_words(lua, L, count);
    if (!count || !words) return raise_error(L, count ? wrong_words : no_words);
    int allowed = lua->script->allows(lua->script->host, words, (size_t)count);
    clua_check(lua);
    lua_settop(L, 0);
    if (allowed < 0) return raise_error(L, "ERR Invalid command passed to redis.acl_check_cmd()");
    lua_pushboolean(L, allowed);
    return 1;
}

void clua_fill_redis(lua_State *L) {
    static const luaL_Reg functions[] = {
        {"call", call}, {"pcall", protected_call}, {"error_reply", error_reply}, {"status_reply", status_reply},
        {"log", log_line}, {"sha1hex", sha1hex}, {"setresp", setresp}, {"set_repl", set_repl},
        {"replicate_commands", yes}, {"acl_check_cmd", acl_check_cmd}, {"breakpoint", no}, {"debug", nothing}, {0},
    };
    static const struct {
        const char *name;
        int value;
    } constants[] = {
        {"LOG_DEBUG", 0}, {"LOG_VERBOSE", 1}, {"LOG_NOTICE", 2}, {"LOG_WARNING", 3}, {"REDIS_VERSION_NUM", 0x070204},
        {"REPL_NONE", 0}, {"REPL_AOF", 1}, {"REPL_SLAVE", 2}, {"REPL_REPLICA", 2}, {"REPL_ALL", 3},
    };
    luaL_register(L, NULL, functions);
    for (size_t i = 0; i < sizeof constants / sizeof *constants; i++) {
        lua_pushinteger(L, constants[i].value);
        lua_setfield(L, -2, constants[i].name);
    }
    lua_pushliteral(L, "7.2.4");
    lua_setfield(L, -2, "REDIS_VERSION");
}
