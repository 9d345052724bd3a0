/* A module of one command that no table knows, and whose key is not its first argument: SECOND.KEY word key. It answers 1. */

typedef int (*command)(void *context, void **argv, int argc);

static int (*reply_with)(void *context, long long number);

static int second_key(void *context, void **argv, int argc) {
    (void)argv;
    (void)argc;
    return reply_with(context, 1);
}

int RedisModule_OnLoad(void *context) {
    /* A context begins with the function that finds all others. */
    int (*find)(const char *name, void *into) = *(int (**)(const char *, void *))context;
    void (*name_module)(void *context, const char *name, int version, int api);
    int (*create)(void *context, const char *name, command run, const char *flags, int first, int last, int step);
    find("RedisModule_SetModuleAttribs", &name_module);
    find("RedisModule_CreateCommand", &create);
    find("RedisModule_ReplyWithLongLong", &reply_with);
    name_module(context, "second", 1, 1);
    return create(context, "second.key", second_key, "readonly", 2, 2, 1);
}
