/** Tests locks, elections and recipes under faults, along with the jobs that run while holding them. */
package dev.pinwheel.etcd.tests.scenarios.locks;
