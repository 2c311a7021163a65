# An example client of the gRPC API.

exports_files(["session_client.py"])
