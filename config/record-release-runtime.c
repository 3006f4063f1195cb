// The program of the container image that config/record-release stores. It responds to every call with the file /response.
// It uses no C library, so that the image is small enough for a fixture. It runs on Linux for x86-64.

enum { READ = 0, WRITE = 1, OPEN = 2, SOCKET = 41, CONNECT = 42, EXIT = 60 };

static char buffer[16384];
static long connection;

static long call(long number, long first, long second, long third) {
  __asm__ volatile("syscall" : "+a"(number) : "D"(first), "S"(second), "d"(third) : "rcx", "r11", "memory");
  if (number < 0) {
    call(EXIT, 1, 0, 0);
  }
  return number;
}

// Returns what follows the first occurrence of a word, or null. The word is in lower case, and the text may be in any.
static char *after(char *text, const char *word) {
  for (; *text; text++) {
    int length = 0;
    while (word[length] && text[length] && (text[length] | 32) == (word[length] | 32)) {
      length++;
    }
    if (!word[length]) {
      return text + length;
    }
  }
  return 0;
}

// Appends the text up to its end or to a character, and returns the new end.
static char *append(char *end, const char *text, char stop) {
  while (*text && *text != stop) {
    *end++ = *text++;
  }
  return end;
}

// Parses a decimal number, and skips the character after it.
static int number(char **text) {
  int value = 0;
  for (; *text && **text >= '0' && **text <= '9'; ++*text) {
    value = 10 * value + **text - '0';
  }
  *text += *text != 0;
  return value;
}

// Connects to an address such as 127.0.0.1:9001.
static void connect_to(char *text) {
  static unsigned char address[16] = {2}; // This is a sockaddr_in.
  for (int index = 4; index < 8; index++) {
    address[index] = number(&text);
  }
  int port = number(&text);
  address[2] = port >> 8;
  address[3] = port;
  connection = call(SOCKET, 2, 1, 0);
  call(CONNECT, connection, (long)address, sizeof address);
}

// Sends a request, and reads its response into the buffer.
static void exchange(const char *request, const char *end) {
  long length = 0;
  char *body, *size;
  call(WRITE, connection, (long)request, end - request);
  do {
    long count = call(READ, connection, (long)buffer + length, sizeof buffer - 1 - length);
    if (!count) {
      call(EXIT, 1, 0, 0);
    }
    buffer[length += count] = 0;
    body = after(buffer, "\r\n\r\n");
    size = after(buffer, "content-length: ");
  } while (!body || buffer + length - body < number(&size));
}

__attribute__((used)) static void serve(char **stack) {
  static char request[1024], response[100];
  for (char **variable = stack + (long)stack[0] + 2; *variable; variable++) {
    char *address = after(*variable, "aws_lambda_runtime_api=");
    if (address) {
      connect_to(address);
    }
  }
  long size = call(READ, call(OPEN, (long)"/response", 0, 0), (long)response, sizeof response - 1);
  for (;;) {
    exchange(request, append(request, "GET /2018-06-01/runtime/invocation/next HTTP/1.1\r\nHost: localhost\r\n\r\n", 0));
    char *end = append(request, "POST /2018-06-01/runtime/invocation/", 0);
    end = append(end, after(buffer, "lambda-runtime-aws-request-id: "), '\r');
    end = append(end, "/response HTTP/1.1\r\nHost: localhost\r\nContent-Length: ", 0);
    *end++ = '0' + size / 10;
    *end++ = '0' + size % 10;
    exchange(request, append(append(end, "\r\n\r\n", 0), response, 0));
  }
}

__asm__(".globl _start\n_start: mov %rsp, %rdi\ncall serve");
