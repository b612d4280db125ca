package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

final class FreePortsTest {
  @Test
  void aPortCanBeListenedOnAndStaysClaimedMeanwhileAndAfter() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    int port = FreePorts.next();
    new ServerSocket(port, 1, loopback).close();
    assertThat(port).as("below those that the kernel gives away").isLessThan(32_768);
    assertThatThrownBy(() -> new DatagramSocket(port, loopback).close())
        .isInstanceOf(BindException.class);
  }
}
