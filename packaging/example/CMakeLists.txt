cmake_minimum_required(VERSION 3.16)
project(take_lock CXX)

find_package(Quorate REQUIRED)
add_executable(take_lock take_lock.cc)
target_link_libraries(take_lock PRIVATE Quorate::client)
