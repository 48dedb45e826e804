package dev.pinwheel.etcd.migrate.command;

/** Rewrites the advice in the client's messages, which names methods of its builder, for users of the command. */
final class OptionNames {
    private OptionNames() {}

    static String inPlaceOfMethods(String message) {
        return message.replace("CA with tls(…)", "CA with --cacert (for v3, --to-cacert)")
                .replace("with tls(…)", "with --cert and --key (for v3, --to-cert and --to-key)")
                .replaceAll(", or pass [a-z ]+ to Tls\\.withServerName\\(…\\)", "") // The command has no such option.
                .replaceAll("\\(see (responseTimeout|deadline)\\)", "(see --timeout)");
    }
}
