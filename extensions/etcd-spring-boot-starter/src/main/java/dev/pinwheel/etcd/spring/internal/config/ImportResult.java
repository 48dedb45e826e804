package dev.pinwheel.etcd.spring.internal.config;

import org.jspecify.annotations.Nullable;

/**
 * The result of reading the imports before the application context existed. Registered as a bean only if the
 * application has an import.
 *
 * @param snapshot null if nothing was read
 */
public record ImportResult(Imports imports, @Nullable Snapshot snapshot, ConfigStatus.Report report) {}
