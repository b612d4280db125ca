/// SASL logins and re-authentication.
@NullMarked
package io.floe.gateway.kafka.login;

import org.jspecify.annotations.NullMarked;
