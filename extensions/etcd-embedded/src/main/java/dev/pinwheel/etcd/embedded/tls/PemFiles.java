package dev.pinwheel.etcd.embedded.tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The PEM files that clients in other languages need for TLS.
 *
 * <pre>{@code
 * curl --cacert DIR/ca.pem --cert DIR/client.pem --key DIR/client-key.pem https://127.0.0.1:2379/version
 * }</pre>
 *
 * @param authority the CA certificate, {@code ca.pem}
 * @param certificate the client certificate, {@code client.pem}
 * @param privateKey the client's unencrypted key, {@code client-key.pem}; readable only by the owner on POSIX file
 *     systems
 */
public record PemFiles(Path authority, Path certificate, Path privateKey) {

    /**
     * Writes all files, or none. Never overwrites existing files.
     *
     * @param directory created if it is missing, with owner-only access on POSIX file systems
     * @throws UncheckedIOException if a file exists or cannot be written; the message names it
     */
    public static PemFiles write(Path directory, CertificateAuthority authority, Identity client) {
        PemFiles files = new PemFiles(
                directory.resolve("ca.pem"), directory.resolve("client.pem"), directory.resolve("client-key.pem"));
        Deque<Path> written = new ArrayDeque<>();
        try {
            Files.createDirectories(directory, attributes(directory, "rwx------"));
            write(files.authority(), authority.certificatePem(), "rw-r--r--", written);
            write(files.certificate(), client.certificatePem(), "rw-r--r--", written);
            write(files.privateKey(), client.privateKeyPem(), "rw-------", written);
            return files;
        } catch (FileAlreadyExistsException there) {
            delete(written);
            throw new UncheckedIOException(
                    there.getFile() + " already exists. Remove it or choose another directory", there);
        } catch (IOException failure) {
            delete(written);
            throw new UncheckedIOException("cannot write certificates to " + directory + ": " + failure, failure);
        }
    }

    private static void write(Path file, String text, String permissions, Deque<Path> written) throws IOException {
        Files.createFile(file, attributes(file, permissions));
        written.push(file);
        Files.writeString(file, text);
    }

    private static void delete(Deque<Path> written) {
        written.forEach(file -> file.toFile().delete());
    }

    private static FileAttribute<?>[] attributes(Path file, String permissions) {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
