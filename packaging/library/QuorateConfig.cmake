# find_package(Quorate) defines the target Quorate::client.

if(NOT TARGET Quorate::client)
  # The real path, because /lib may be a link to /usr/lib.
  get_filename_component(_quorate "${CMAKE_CURRENT_LIST_DIR}" REALPATH)
  get_filename_component(_quorate "${_quorate}/../../.." ABSOLUTE)
  add_library(Quorate::client STATIC IMPORTED)
  set_target_properties(Quorate::client PROPERTIES
    IMPORTED_LOCATION "${_quorate}/lib/libquorate.a"
    INTERFACE_COMPILE_FEATURES cxx_std_20
    INTERFACE_INCLUDE_DIRECTORIES "${_quorate}/include/quorate")
  target_compile_options(Quorate::client INTERFACE @COMPILE_OPTIONS@)
  target_link_libraries(Quorate::client INTERFACE @LINK_OPTIONS@ -pthread)
  unset(_quorate)
endif()
