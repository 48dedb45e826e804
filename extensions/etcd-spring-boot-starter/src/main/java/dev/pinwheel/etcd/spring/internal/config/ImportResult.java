package dev.pinwheel.etcd.spring.internal.config;

import org.jspecify.annotations.Nullable;

/**
 * What the application has read before its context existed. It is a bean only in applications with an import.
 *
 * @param snapshot null if nothing was read
 */
public record ImportResult(Imports imports, @Nullable Snapshot snapshot, ConfigStatus.Report report) {}
