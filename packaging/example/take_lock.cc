// Takes a lock and prints its fencing token. Usage: take_lock [HOST:PORT,...]

#include <iostream>

#include "coord/client/recipes/lock.h"
#include "coord/client/session.h"

int main(int argc, char** argv) {
  using quorate::client::Lock;
  using quorate::client::Session;

  quorate::client::SessionOptions options;
  options.endpoints = {argc > 1 ? argv[1] : "127.0.0.1:7400"};
  const auto session = Session::Open(options);
  if (!session.ok()) {
    std::cerr << session.status().message() << '\n';
    return 1;
  }
  const auto lock = Lock::Acquire(**session, {.directory = "/locks/example"});
  if (!lock.ok()) {
    std::cerr << lock.status().message() << '\n';
    return 1;
  }
  std::cout << "locked with token " << ToString((*lock)->token()) << '\n';
  return (*lock)->Release().ok() ? 0 : 1;
}
