/** Tests how leases, sessions and registrations are renewed, lost and closed under faults. */
package dev.pinwheel.etcd.tests.scenarios.leases;
