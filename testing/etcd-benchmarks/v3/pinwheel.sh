#!/bin/sh
# The driver for Pinwheel on the transport by whose name it is called.
exec "$(dirname "$(readlink -f "$0")")/../../../bin/bench" --api v3 --variant "$(basename "$0")" "$@"
