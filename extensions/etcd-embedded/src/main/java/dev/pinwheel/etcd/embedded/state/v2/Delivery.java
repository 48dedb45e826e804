package dev.pinwheel.etcd.embedded.state.v2;

/** An event for the watcher with this id. */
public record Delivery(long watcher, Event event) {}
