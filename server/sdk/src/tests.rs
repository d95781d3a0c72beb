//! The client against a scripted server on the loopback interface.
