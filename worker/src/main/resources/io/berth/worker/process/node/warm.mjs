// A spare sandbox imports this file, so that Node has set up its loader of ES modules.
export {};
