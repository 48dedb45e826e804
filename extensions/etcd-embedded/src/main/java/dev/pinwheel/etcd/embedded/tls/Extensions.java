package dev.pinwheel.etcd.embedded.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** Encodes the extensions of X.509 version 3 (RFC 5280, 4.2.1). */
final class Extensions {
    private static final Pattern IP_ADDRESS = Pattern.compile("[0-9]+(\\.[0-9]+){3}|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");
    private static final Pattern DNS_NAME = Pattern.compile("(\\*\\.)?[a-zA-Z0-9_-]+(\\.[a-zA-Z0-9_-]+)*");

    private static final String SUBJECT_KEY = "2.5.29.14";
    private static final String KEY_USAGE = "2.5.29.15";
    private static final String SUBJECT_ALTERNATIVE_NAME = "2.5.29.17";
    private static final String BASIC_CONSTRAINTS = "2.5.29.19";
    private static final String AUTHORITY_KEY = "2.5.29.35";
    private static final String EXTENDED_KEY_USAGE = "2.5.29.37";
    private static final String SERVER_AUTHENTICATION = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTHENTICATION = "1.3.6.1.5.5.7.3.2";

    private static final int DIGITAL_SIGNATURE = 0x80;
    private static final int SIGN_CERTIFICATES_AND_LISTS = 0x06;
    private static final int DNS_NAME_NUMBER = 2;
    private static final int IP_ADDRESS_NUMBER = 7;
    private static final int KEY_ID_BYTES = 20;

    private Extensions() {}

    /** Returns all extensions of a certificate as one sequence. */
    static byte[] of(CertificateSpec spec, PublicKey subject, PublicKey issuer) throws GeneralSecurityException {
        List<byte[]> all = new ArrayList<>();
        all.add(optional(SUBJECT_KEY, Der.octets(keyId(subject))));
        all.add(optional(AUTHORITY_KEY, Der.sequence(Der.implicit(0, keyId(issuer)))));
        switch (spec.purpose()) {
            case AUTHORITY -> {
                all.add(critical(BASIC_CONSTRAINTS, Der.sequence(Der.trueValue())));
                all.add(critical(KEY_USAGE, Der.flags(SIGN_CERTIFICATES_AND_LISTS, 7)));
            }
            case SERVER -> {
                addClientOrServer(all, SERVER_AUTHENTICATION);
                if (!spec.hosts().isEmpty()) {
                    all.add(optional(SUBJECT_ALTERNATIVE_NAME, names(spec.hosts())));
                }
            }
            case CLIENT -> addClientOrServer(all, CLIENT_AUTHENTICATION);
        }
        return Der.sequence(all.toArray(byte[][]::new));
    }

    static String[] checkedHosts(String first, String... others) {
        String[] hosts = new String[others.length + 1];
        hosts[0] = first;
        System.arraycopy(others, 0, hosts, 1, others.length);
        for (String host : hosts) {
            name(host);
        }
        return hosts;
    }

    private static void addClientOrServer(List<byte[]> all, String use) {
        all.add(critical(BASIC_CONSTRAINTS, Der.sequence()));
        all.add(critical(KEY_USAGE, Der.flags(DIGITAL_SIGNATURE, 1)));
        all.add(optional(EXTENDED_KEY_USAGE, Der.sequence(Der.identifier(use))));
    }

    private static byte[] names(List<String> hosts) {
        return Der.sequence(hosts.stream().map(Extensions::name).toArray(byte[][]::new));
    }

    private static byte[] name(String host) {
        if (IP_ADDRESS.matcher(host).matches()) {
            try {
                // Brackets prevent a DNS lookup if the literal is invalid. The JDK unwraps an IPv4-mapped address.
                String literal = (host.contains(":") ? "[" : "[::ffff:") + host + "]";
                return Der.implicit(
                        IP_ADDRESS_NUMBER, InetAddress.getByName(literal).getAddress());
            } catch (UnknownHostException wrong) {
                throw new IllegalArgumentException("host " + host + " is not a valid IP address", wrong);
            }
        }
        if (!DNS_NAME.matcher(host).matches()) {
            throw new IllegalArgumentException("host must be a DNS name or an IP address: \"" + host
                    + "\". For example, use localhost, *.test, 127.0.0.1 or ::1");
        }
        return Der.implicit(DNS_NAME_NUMBER, host.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] keyId(PublicKey key) throws GeneralSecurityException {
        return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), KEY_ID_BYTES);
    }

    private static byte[] critical(String identifier, byte[] value) {
        return Der.sequence(Der.identifier(identifier), Der.trueValue(), Der.octets(value));
    }

    private static byte[] optional(String identifier, byte[] value) {
        return Der.sequence(Der.identifier(identifier), Der.octets(value));
    }
}
