package io.floe.cli.output;

import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import ch.qos.logback.core.pattern.CompositeConverter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The converters with which `logback.xml` escapes [ControlCharacters]. They cover Floe's own log
/// lines and those of its libraries, such as Kafka's group coordinator.
public final class LogEscaping {
  private LogEscaping() {}

  /// `%escaped(PATTERN)`: the output of the pattern as one printable line.
  public static final class Line extends CompositeConverter<ILoggingEvent> {
    @Override
    protected String transform(ILoggingEvent event, String text) {
      return ControlCharacters.escape(text);
    }
  }

  /// `%escapedException`: a stack trace in which every exception's message is one printable line.
  public static final class StackTrace extends ThrowableProxyConverter {
    @Override
    protected String throwableProxyToString(IThrowableProxy throwable) {
      return super.throwableProxyToString(new Escaped(throwable));
    }
  }

  private record Escaped(IThrowableProxy raw) implements IThrowableProxy {
    private static @Nullable String escape(@Nullable String text) {
      return text == null ? null : ControlCharacters.escape(text);
    }

    @Override
    public @Nullable String getOverridingMessage() {
      return escape(raw.getOverridingMessage());
    }

    @Override
    public @Nullable String getMessage() {
      return escape(raw.getMessage());
    }

    @Override
    public String getClassName() {
      return raw.getClassName();
    }

    @Override
    public StackTraceElementProxy[] getStackTraceElementProxyArray() {
      return raw.getStackTraceElementProxyArray();
    }

    @Override
    public int getCommonFrames() {
      return raw.getCommonFrames();
    }

    @Override
    public @Nullable IThrowableProxy getCause() {
      IThrowableProxy cause = raw.getCause();
      return cause == null ? null : new Escaped(cause);
    }

    @Override
    public IThrowableProxy @Nullable [] getSuppressed() {
      IThrowableProxy[] suppressed = raw.getSuppressed();
      return suppressed == null
          ? null
          : Arrays.stream(suppressed).map(Escaped::new).toArray(IThrowableProxy[]::new);
    }

    @Override
    public boolean isCyclic() {
      return raw.isCyclic();
    }
  }
}
