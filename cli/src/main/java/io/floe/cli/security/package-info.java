/// The commands for certificates, users, ACLs and quotas.
@NullMarked
package io.floe.cli.security;

import org.jspecify.annotations.NullMarked;
