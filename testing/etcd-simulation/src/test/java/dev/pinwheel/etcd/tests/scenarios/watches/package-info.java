/** Tests how watches and mirrors handle compactions and restores, and which resources they use. */
package dev.pinwheel.etcd.tests.scenarios.watches;
