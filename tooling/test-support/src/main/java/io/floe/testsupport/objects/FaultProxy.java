package io.floe.testsupport.objects;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.floe.testsupport.Waits;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Stands before an S3 server on loopback, and injects delay, 503 responses, lost responses,
/// truncated bodies and short pages of listings. It passes headers on as they are, because they are
/// signed, and takes one request for each connection.
///
/// Thread-safety: any thread.
public final class FaultProxy implements AutoCloseable {
  private static final String END_OF_HEAD = "\r\n\r\n";
  private static final Pattern LENGTH = Pattern.compile("(?im)^Content-Length: *(\\d+)");
  private static final Pattern OBJECT = Pattern.compile("<Contents><Key>(.*?)</Key>.*?</Contents>");
  private static final int TIMEOUT_MILLIS = 60_000;

  private final int serverPort;
  private final ServerSocket listener;
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicInteger toRefuse = new AtomicInteger();
  private final AtomicInteger toTruncate = new AtomicInteger();
  private final AtomicInteger toLose = new AtomicInteger();
  private final AtomicInteger affected = new AtomicInteger();
  private volatile long delayMillis;
  private volatile int pageObjects = Integer.MAX_VALUE;

  public FaultProxy(int serverPort) throws IOException {
    this(InetAddress.getLoopbackAddress(), serverPort);
  }

  /// Listens on an IPv4 address of this machine, such as its end of a test's own network.
  public FaultProxy(InetAddress address, int serverPort) throws IOException {
    listener = new ServerSocket(0, 128, address);
    this.serverPort = serverPort;
    Thread.ofVirtual().name("fault-proxy").start(this::accept);
  }

  public URI endpoint() {
    return URI.create(
        "http://" + listener.getInetAddress().getHostAddress() + ":" + listener.getLocalPort());
  }

  public int requests() {
    return requests.get();
  }

  /// How often it has delayed or refused a request, or lost or truncated a response.
  public int affected() {
    return affected.get();
  }

  public void delayEach(long millis) {
    delayMillis = millis;
  }

  /// Answers the next requests with 503.
  public void refuse(int count) {
    toRefuse.set(count);
  }

  /// Closes the connection in the middle of the next responses' bodies.
  public void truncate(int count) {
    toTruncate.set(count);
  }

  /// Lets the server carry out the next requests, and closes their connections without a response.
  public void loseResponses(int count) {
    toLose.set(count);
  }

  public void limitPages(int objects) {
    pageObjects = objects;
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        Thread.ofVirtual().start(() -> serve(client));
      }
    } catch (IOException _) {
      // The proxy was closed.
    }
  }

  private void serve(Socket client) {
    try (client) {
      client.setSoTimeout(TIMEOUT_MILLIS);
      InputStream in = new BufferedInputStream(client.getInputStream());
      OutputStream out = client.getOutputStream();
      String head = readHead(in);
      requests.incrementAndGet();
      String plain = head.replaceAll("(?im)^Expect:.*\r\n", "");
      if (!plain.equals(head)) {
        write(out, "HTTP/1.1 100 Continue" + END_OF_HEAD);
      }
      long millis = delayMillis;
      if (millis > 0) {
        affected.incrementAndGet();
        Waits.pause(millis);
      }
      if (take(toRefuse)) {
        affected.incrementAndGet();
        in.skipNBytes(length(head));
        String body = "<Error><Code>SlowDown</Code><Message>Slow down</Message></Error>";
        write(out, closing("HTTP/1.1 503 Slow Down\r\nContent-Length: 0" + END_OF_HEAD, body));
      } else {
        forward(plain, in, out);
      }
    } catch (IOException _) {
      // One side has closed its connection, which the other now sees.
    }
  }

  private void forward(String head, InputStream in, OutputStream out) throws IOException {
    try (Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
      server.setSoTimeout(TIMEOUT_MILLIS);
      // HTTP/1.0 has no chunks.
      write(server.getOutputStream(), closing(head.replaceFirst("HTTP/1.1", "HTTP/1.0")));
      copy(in, server.getOutputStream(), length(head));
      InputStream response = new BufferedInputStream(server.getInputStream());
      String responseHead = readHead(response);
      if (take(toLose)) {
        affected.incrementAndGet();
      } else if (take(toTruncate)) {
        if (length(responseHead) > 0) {
          affected.incrementAndGet();
        }
        write(out, closing(responseHead));
        copy(response, out, length(responseHead) / 2);
      } else if (head.contains("list-type=2")) {
        // SeaweedFS may keep the connection open after its response.
        byte[] listing = response.readNBytes(Math.toIntExact(length(responseHead)));
        write(out, closing(responseHead, page(new String(listing, ISO_8859_1))));
      } else {
        write(out, closing(responseHead));
        response.transferTo(out);
      }
    }
  }

  /// SeaweedFS takes the last key of a page as the token for the next one.
  private String page(String listing) {
    List<MatchResult> objects = OBJECT.matcher(listing).results().toList();
    if (objects.size() <= pageObjects) {
      return listing;
    }
    MatchResult last = objects.get(pageObjects - 1);
    String more = "<NextContinuationToken>" + last.group(1) + "</NextContinuationToken>";
    return (listing.substring(0, last.end()) + listing.substring(objects.getLast().end()))
        .replaceAll("<NextContinuationToken>.*?</NextContinuationToken>", "")
        .replaceAll("<IsTruncated>\\w+</IsTruncated>", "<IsTruncated>true</IsTruncated>" + more);
  }

  private static boolean take(AtomicInteger faults) {
    return faults.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
  }

  private static String readHead(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf(END_OF_HEAD, head.length() - END_OF_HEAD.length()) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      head.append((char) next);
    }
    return head.toString();
  }

  private static long length(String head) {
    Matcher length = LENGTH.matcher(head);
    return length.find() ? Long.parseLong(length.group(1)) : 0;
  }

  private static String closing(String head) {
    return head.replaceAll("(?im)^Connection:.*\r\n", "")
        .replace(END_OF_HEAD, "\r\nConnection: close" + END_OF_HEAD);
  }

  private static String closing(String head, String body) {
    return closing(LENGTH.matcher(head).replaceAll("Content-Length: " + body.length())) + body;
  }

  private static void write(OutputStream out, String text) throws IOException {
    out.write(text.getBytes(ISO_8859_1));
  }

  private static void copy(InputStream in, OutputStream out, long sizeBytes) throws IOException {
    byte[] part = new byte[64 << 10];
    for (long left = sizeBytes; left > 0; ) {
      int read = in.read(part, 0, (int) Math.min(part.length, left));
      if (read < 0) {
        throw new EOFException();
      }
      out.write(part, 0, read);
      left -= read;
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
