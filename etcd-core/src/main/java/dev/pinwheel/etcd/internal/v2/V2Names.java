package dev.pinwheel.etcd.internal.v2;

/** The v2 operation names reported to observers. They must never change, because they are tags in users' metrics. */
public final class V2Names {
    public static final String AUTH_DISABLE = "auth.disable";
    public static final String AUTH_ENABLE = "auth.enable";
    public static final String AUTH_IS_ENABLED = "auth.isEnabled";

    public static final String KEYS_CREATE_IN_ORDER = "keys.createInOrder";
    public static final String KEYS_DELETE = "keys.delete";
    public static final String KEYS_GET = "keys.get";
    public static final String KEYS_REMOVE_TTL = "keys.removeTtl";
    public static final String KEYS_SET = "keys.set";

    public static final String MEMBERS_ADD = "members.add";
    public static final String MEMBERS_LEADER = "members.leader";
    public static final String MEMBERS_LIST = "members.list";
    public static final String MEMBERS_REMOVE = "members.remove";
    public static final String MEMBERS_UPDATE = "members.update";

    public static final String RAW = "raw";

    public static final String ROLES_ADD = "roles.add";
    public static final String ROLES_GET = "roles.get";
    public static final String ROLES_GRANT = "roles.grant";
    public static final String ROLES_LIST = "roles.list";
    public static final String ROLES_REMOVE = "roles.remove";
    public static final String ROLES_REVOKE = "roles.revoke";

    public static final String STATS_LEADER = "stats.leader";
    public static final String STATS_SELF = "stats.self";
    public static final String STATS_STORE = "stats.store";

    public static final String USERS_ADD = "users.add";
    public static final String USERS_CHANGE_PASSWORD = "users.changePassword";
    public static final String USERS_GET = "users.get";
    public static final String USERS_GRANT = "users.grant";
    public static final String USERS_LIST = "users.list";
    public static final String USERS_REMOVE = "users.remove";
    public static final String USERS_REVOKE = "users.revoke";

    public static final String VERSION = "version";

    private V2Names() {}
}
