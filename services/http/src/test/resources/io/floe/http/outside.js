// Next to the console's directory: the listener must not serve it.
