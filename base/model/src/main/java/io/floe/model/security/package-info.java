/// Users, ACLs and quotas, as the metadata stores them.
@NullMarked
package io.floe.model.security;

import org.jspecify.annotations.NullMarked;
