package dev.pinwheel.etcd.migrate.command;

/** Replaces builder method names in the client's error messages with the equivalent command-line options. */
final class OptionNames {
    private OptionNames() {}

    static String inPlaceOfMethods(String message) {
        return message.replace("CA with tls(...)", "CA with --cacert (for v3, --to-cacert)")
                .replace("with tls(...)", "with --cert and --key (for v3, --to-cert and --to-key)")
                .replaceAll(", or pass [a-z ]+ to Tls\\.withServerName\\(\\.{3}\\)", "") // There is no such option.
                .replace(
                        "call credentials(user, password)",
                        "pass --user and --password-file (for v3, --to-user and --to-password-file)")
                .replace("credentials(user, password) in the builder", "--to-user and --to-password-file")
                .replace(", or the supplier of credentialsFrom", "")
                .replace(
                        "raise it in the builder if you expect responses this large",
                        "migrate smaller directories, one at a time")
                .replaceAll("; exactlyOnce\\(\\) (avoids this|needs up to \\d+ of them)", "")
                .replace(" (see maxConcurrentCalls)", "")
                .replaceAll("\\(see (responseTimeout|startupTimeout|deadline)\\)", "(see --timeout)");
    }
}
